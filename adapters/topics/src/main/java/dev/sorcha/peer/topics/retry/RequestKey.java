package dev.sorcha.peer.topics.retry;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * What recognises the retry of a request.
 *
 * @param id a hash of application, topic and idempotency key
 * @param fingerprint a hash of the messages
 * @param application a hash of the application's name, under which its keys are counted
 * @param strand a hash of application and topic, for the same purpose
 */
public record RequestKey(UUID id, long fingerprint, short application, short strand) {
  /** Returns empty for a request without an idempotency key. */
  public static Optional<RequestKey> of(String topic, MessageBatch batch) {
    if (batch.requestId().isEmpty()) {
      return Optional.empty();
    }
    String strand = batch.application() + '\n' + topic;
    TxId hash = TxId.hash((strand + '\n' + batch.requestId()).getBytes(StandardCharsets.UTF_8));
    return Optional.of(
        new RequestKey(
            new UUID(hash.a(), hash.b()),
            batch.fingerprint(),
            (short) batch.application().hashCode(),
            (short) strand.hashCode()));
  }
}
