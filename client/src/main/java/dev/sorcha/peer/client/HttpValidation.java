package dev.sorcha.peer.client;

import dev.sorcha.peer.client.NodeCalls.Judgement;
import dev.sorcha.peer.client.NodeCalls.Unjudged;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Maps the calls of a validator to their routes. */
final class HttpValidation {

  private static final String PATH = "/api/v1/validation";
  private static final int HASH_BYTES = 32;

  /** A larger transaction comes without its bytes. */
  private static final int MAX_INLINE_BYTES = 1 << 20;

  private final Api api;

  HttpValidation(Api api) {
    this.api = api;
  }

  CompletableFuture<List<Unjudged>> exchange(List<Judgement> verdicts, int limit) {
    String json =
        "{\"valid\":[%s],\"invalid\":[%s],\"failed\":[%s]}"
            .formatted(
                elements(verdicts, Judgement.Kind.VALID),
                elements(verdicts, Judgement.Kind.INVALID),
                elements(verdicts, Judgement.Kind.FAILED));
    return api.postForBytes(
        PATH + "?limit=" + limit, json.getBytes(StandardCharsets.UTF_8), HttpValidation::parse);
  }

  CompletableFuture<byte[]> find(String hash) {
    return api.get(PATH + "/" + hash);
  }

  private static String elements(List<Judgement> verdicts, Judgement.Kind kind) {
    return verdicts.stream()
        .filter(it -> it.kind() == kind)
        .map(it ->
            kind == Judgement.Kind.VALID
                ? "\"" + it.hash() + "\""
                : "{\"hash\":\"" + it.hash() + "\",\"reason\":" + Json.quote(it.reason()) + "}")
        .collect(Collectors.joining(","));
  }

  private static List<Unjudged> parse(byte[] response) {
    List<Unjudged> batch = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(response);
    byte[] hash = new byte[HASH_BYTES];
    while (rest.hasRemaining()) {
      var source = rest.get() == 0 ? Candidate.Source.SUBMITTED : Candidate.Source.RECEIVED;
      int length = rest.get(hash).getInt();
      Optional<byte[]> bytes =
          length > MAX_INLINE_BYTES ? Optional.empty() : Optional.of(new byte[length]);
      bytes.ifPresent(rest::get);
      batch.add(new Unjudged(HexFormat.of().formatHex(hash), source, bytes));
    }
    return batch;
  }
}
