package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Values;
import dev.sorcha.peer.sinks.packets.MqttArrival;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches of retained messages into the node's own table, each under its MQTT topic. It
 * never replaces the table, because that would end a pause which protects newer values.
 *
 * <p>One thread uses it, and waits for the receipts of a batch before it adds to the next.
 */
final class MqttTableWriter {

  // Beyond these, the node would refuse the whole batch as invalid.
  private static final int MAX_KEY_BYTES = 1_024;
  private static final int MAX_VALUE_BYTES = 1 << 20;

  /**
   * @param value null to delete the key
   */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares changes.
  private record Change(String key, byte @Nullable [] value, CompletableFuture<Void> receipt) {}

  private final Values table;
  private final List<Change> gathered = new ArrayList<>();

  MqttTableWriter(Values table) {
    this.table = table;
  }

  /**
   * Adds a message to the batch. Its receipt fails with {@link PeerException.TooLarge} only if this
   * message is itself too large, and that does not affect the others. Its key is then deleted,
   * because readers would take the former value for the present one.
   *
   * @throws IllegalArgumentException if its topic is no valid key
   */
  CompletableFuture<?> add(MqttArrival message) {
    String key = message.topic();
    if (key.getBytes(UTF_8).length > MAX_KEY_BYTES
        || key.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "expected: at most 1,024 bytes without control characters");
    }
    byte[] payload = message.payload();
    boolean fits = payload.length <= MAX_VALUE_BYTES;
    Change change =
        new Change(key, fits && payload.length > 0 ? payload : null, new CompletableFuture<>());
    gathered.add(change);
    if (fits) {
      return change.receipt();
    }
    String detail =
        "value: %s bytes (expected: at most %s)".formatted(payload.length, MAX_VALUE_BYTES);
    return change
        .receipt()
        .thenRun(() -> {
          throw PeerException.of("TOO_LARGE", 413, detail, Optional.empty());
        });
  }

  /** Changes nothing, but fails as a write would if the table is missing or paused. */
  CompletableFuture<?> check() {
    return table.updateBytes(Map.of()).toCompletableFuture();
  }

  void flush() {
    List<Change> batch = List.copyOf(gathered);
    gathered.clear();
    if (!batch.isEmpty()) {
      var _ =
          write(batch)
              .whenComplete((_, failure) -> {
                if (failure != null) {
                  batch.forEach(each -> each.receipt().completeExceptionally(failure));
                }
              });
    }
  }

  /** Halves a batch that is too large, so that a full table still takes changes and deletions. */
  private CompletionStage<Void> write(List<Change> batch) {
    Map<String, byte @Nullable []> changes = new HashMap<>();
    batch.forEach(each -> changes.put(each.key(), each.value()));
    return table
        .updateBytes(changes)
        .thenRun(() -> batch.forEach(each -> each.receipt().complete(null)))
        .exceptionallyCompose(failure -> {
          Throwable refusal = failure instanceof CompletionException ? failure.getCause() : failure;
          if (!(refusal instanceof PeerException.TooLarge)) {
            return CompletableFuture.failedFuture(failure);
          }
          if (batch.size() == 1) {
            return table
                .updateBytes(Collections.singletonMap(batch.getFirst().key(), null))
                .thenRun(() -> batch.getFirst().receipt().completeExceptionally(refusal));
          }
          int half = batch.size() / 2;
          return write(batch.subList(0, half))
              .thenCompose(_ -> write(batch.subList(half, batch.size())));
        });
  }
}
