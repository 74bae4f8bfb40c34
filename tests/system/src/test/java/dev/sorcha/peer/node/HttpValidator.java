package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import tools.jackson.databind.json.JsonMapper;

/** A validator that is written from the API reference. It runs until it or its node is closed. */
final class HttpValidator implements AutoCloseable {

  static final String REASON = "bad signature";

  enum Outcome {
    VALID,
    INVALID,
    FAILED,
    LATER
  }

  /** The transactions whose verdicts, or whose postponement, the node has received. */
  final Set<TxId> judged = ConcurrentHashMap.newKeySet();

  /** Judges the first bytes of a transaction. */
  volatile Function<String, Outcome> rule;

  volatile Duration pause = Duration.ZERO;

  private final ApiClient api;
  private final CompletableFuture<Void> running;
  private volatile boolean isClosed;

  HttpValidator(ApiClient api, Function<String, Outcome> rule) {
    this.api = api.keepAlive();
    this.rule = rule;
    this.running = CompletableFuture.runAsync(this::run, Thread::startVirtualThread);
  }

  /** Rejects what begins with "forged". */
  static Outcome honestly(String head) {
    return head.startsWith("forged") ? Outcome.INVALID : Outcome.VALID;
  }

  private void run() {
    try {
      List<TxId> batch = new ArrayList<>();
      String verdicts = "";
      while (!isClosed) {
        HttpResponse<byte[]> response =
            api.send(
                api.posting("/validation", verdicts.getBytes(UTF_8)), BodyHandlers.ofByteArray());
        if (response.statusCode() == 503) {
          return;
        }
        assertThat(response.statusCode()).isEqualTo(200);
        judged.addAll(batch);
        batch.clear();
        verdicts = judge(ByteBuffer.wrap(response.body()), batch);
        Thread.sleep(pause);
      }
    } catch (IOException | InterruptedException nodeHasStopped) {
      isClosed = true;
    }
  }

  private String judge(ByteBuffer waiting, List<TxId> batch)
      throws IOException, InterruptedException {
    List<String> valid = new ArrayList<>();
    List<Map<String, String>> invalid = new ArrayList<>();
    List<Map<String, String>> failed = new ArrayList<>();
    while (waiting.hasRemaining()) {
      assertThat(waiting.get()).isBetween((byte) 0, (byte) 1);
      TxId id = TxId.ofDigest(take(waiting, TxId.BYTES));
      int length = waiting.getInt();
      byte[] bytes =
          length > 1 << 20
              ? api.get("/validation/" + id.hex(), BodyHandlers.ofByteArray()).body()
              : take(waiting, length);
      assertThat(TxId.hash(bytes)).isEqualTo(id);
      batch.add(id);
      switch (rule.apply(new String(bytes, 0, Math.min(length, 32), ISO_8859_1))) {
        case VALID -> valid.add(id.hex());
        case INVALID -> invalid.add(Map.of("hash", id.hex(), "reason", REASON));
        case FAILED -> failed.add(Map.of("hash", id.hex(), "reason", "boom"));
        case LATER -> Thread.sleep(20);
      }
    }
    return JsonMapper.shared()
        .writeValueAsString(Map.of("valid", valid, "invalid", invalid, "failed", failed));
  }

  private static byte[] take(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }

  /** Throws if the node has broken the contract. */
  @Override
  public void close() {
    isClosed = true;
    running.join();
  }
}
