package dev.sorcha.peer.net.peerport.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.codec.RestContent;
import dev.sorcha.peer.net.peerport.codec.RestJson;
import dev.sorcha.peer.net.peerport.unary.Handover;
import dev.sorcha.peer.wire.transaction.TransactionResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The answer to an HTTP/1.1 request.
 *
 * @param headers headers besides content type and length
 * @param handover learns whether the answer was written
 */
record RestAnswer(
    int status,
    String contentType,
    RestContent content,
    Map<String, String> headers,
    Handover handover) {

  static final String JSON = "application/json";
  static final String OCTETS = "application/octet-stream";
  private static final String PROBLEM = "application/problem+json";
  private static final JsonMapper MAPPER = new JsonMapper();

  private RestAnswer(int status, String contentType, ByteString content) {
    this(status, contentType, RestContent.of(content), Map.of(), new Handover());
  }

  static RestAnswer of(Message message) {
    return new RestAnswer(200, JSON, RestJson.of(message));
  }

  /** An answer with a body above 1 MiB in JSON. */
  static RestAnswer large(TransactionResponse message) {
    return new RestAnswer(200, JSON, RestJson.ofLarge(message), Map.of(), new Handover());
  }

  static RestAnswer octets(ByteString bytes) {
    return new RestAnswer(200, OCTETS, bytes);
  }

  /** An answer with part of a body. */
  static RestAnswer part(ByteString bytes, String contentRange) {
    return new RestAnswer(206, OCTETS, bytes).with("content-range", contentRange);
  }

  /** The answer to a request whose handler has failed. */
  static RestAnswer internalError() {
    return problem(500, "Internal Server Error", FailedAnswers.DETAIL);
  }

  /** An error in the format of RFC 9457. */
  static RestAnswer problem(int status, String title, String detail) {
    Map<String, Object> problem = new LinkedHashMap<>();
    problem.put("type", "about:blank");
    problem.put("title", title);
    problem.put("status", status);
    problem.put("detail", detail);
    ByteString json = ByteString.copyFromUtf8(MAPPER.writeValueAsString(problem));
    return new RestAnswer(status, PROBLEM, json);
  }

  /** The detail of an error in the format of RFC 9457, or the whole text. */
  static String detailOf(String problem) {
    try {
      return MAPPER.readTree(problem).path("detail").asString(problem);
    } catch (JacksonException other) {
      return problem;
    }
  }

  RestAnswer with(String header, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(header, value);
    return new RestAnswer(status, contentType, content, more, handover);
  }

  /** This answer, with a listener for whether it was written. */
  RestAnswer then(Consumer<Boolean> over) {
    handover.then(over);
    return this;
  }
}
