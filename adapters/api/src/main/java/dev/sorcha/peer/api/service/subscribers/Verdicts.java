package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.reading.MessageReader;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;

/** The verdicts of named subscribers on transactions. */
public final class Verdicts {

  /** Longest reason, in characters. */
  static final int MAX_REASON = 200;

  private final Backend backend;
  private final MessageReader messages;
  private final Rejections rejections;

  public Verdicts(Backend backend, MessageReader messages, Rejections rejections) {
    this.rejections = rejections;
    this.messages = messages;
    this.backend = backend;
  }

  /** A saved verdict; {@code rejected} is true if any subscriber rejects the transaction. */
  public record Written(TxId id, boolean rejected) {}

  /**
   * Saves a verdict, replacing an earlier one. A rejected transaction is also kept for a retry.
   *
   * @param gaveUp whether a rejection comes from a handler that has failed. If the caller does not
   *     say, it does if the subscriber's last reported failure was on this transaction
   * @throws ApiException with BAD_HASH, BAD_SUBSCRIBER, BAD_PARAMETER, NOT_FOUND or
   *     NO_SUCH_SUBSCRIBER
   */
  public Written write(
      String subscriber, String hash, boolean accepted, String reason, Optional<Boolean> gaveUp) {
    StoredSubscribers.requireName(subscriber);
    TxId id = Ids.transaction(hash);
    requireReason(reason);
    if (accepted && !reason.isEmpty()) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "reason: allowed only for a rejection");
    }
    Subscriber judge =
        Backend.read(() -> backend.store().subscribers().all()).stream()
            .filter(row -> row.name().equals(subscriber))
            .findFirst()
            .orElseThrow(() -> StoredSubscribers.noSuch(subscriber));
    if (!accepted && !judge.readsTopics()) {
      rejections.addForVerdict(subscriber, id, reason, gaveUp);
    }
    // One application's opinion must not cost others the messages in an envelope.
    boolean isAdvisory = messages.isEnvelope(Long.MAX_VALUE, id);
    boolean rejected =
        backend
            .await(
                Backend.write(
                    backend
                        .store()
                        .subscribers()
                        .saveVerdict(subscriber, id, accepted, reason, isAdvisory)))
            .orElseThrow(() -> ApiException.notFound(id));
    return new Written(id, rejected);
  }

  static void requireReason(String reason) {
    if (reason.length() > MAX_REASON) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "reason: " + reason.length() + " characters (expected: at most " + MAX_REASON + ")");
    }
  }

  /** Returns the verdicts on a transaction, by the name of the subscriber. */
  public List<SubscriberVerdict> of(TxId id) {
    return Backend.read(() -> backend.store().subscribers().verdicts(id));
  }
}
