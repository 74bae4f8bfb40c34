package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.peerport.codec.ErrorText;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.RestJson;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A parsed HTTP/1.1 request.
 *
 * @param path decoded
 * @param query the values of each parameter
 * @param accept the Accept header
 * @param range the Range header; empty if absent
 */
record RestRequest(
    String method,
    String path,
    Map<String, List<String>> query,
    String accept,
    String range,
    ByteString content) {

  static RestRequest of(String method, String uri, String accept, String range, ByteString content)
      throws MalformedMessageException {
    QueryStringDecoder decoder = new QueryStringDecoder(uri);
    try {
      return new RestRequest(method, decoder.path(), decoder.parameters(), accept, range, content);
    } catch (IllegalArgumentException escape) {
      throw new MalformedMessageException("uri: " + ErrorText.oneLine(escape));
    }
  }

  /** The first value of a parameter, whose name is compared like that of a field in JSON. */
  Optional<String> parameter(String name) {
    return query.entrySet().stream()
        .filter(it -> RestJson.isSameName(it.getKey(), name))
        .map(it -> it.getValue().getFirst())
        .findFirst();
  }

  boolean wantsOctets() {
    return accept.contains(RestAnswer.OCTETS);
  }
}
