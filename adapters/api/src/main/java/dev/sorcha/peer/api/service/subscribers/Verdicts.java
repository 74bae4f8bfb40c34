package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.delivery.Rejection;
import java.util.List;
import java.util.Optional;

/** Presents the rejections of transactions as verdicts. An acceptance is not recorded. */
public final class Verdicts {

  /** Longest reason, in characters. */
  static final int MAX_REASON = 200;

  private final Backend backend;
  private final StoredSubscribers subscribers;
  private final Rejections rejections;

  public Verdicts(Backend backend, StoredSubscribers subscribers, Rejections rejections) {
    this.rejections = rejections;
    this.subscribers = subscribers;
    this.backend = backend;
  }

  /** A verdict; {@code rejected} is true if any subscriber rejects the transaction. */
  public record Written(TxId id, boolean rejected) {}

  /**
   * Rejects a transaction, or withdraws that.
   *
   * @throws ApiException with BAD_HASH, BAD_SUBSCRIBER, BAD_PARAMETER, NOT_FOUND or
   *     NO_SUCH_SUBSCRIBER
   */
  public Written write(String subscriber, String hash, boolean accepted, String reason) {
    StoredSubscribers.requireName(subscriber);
    TxId id = Ids.transaction(hash);
    requireReason(reason);
    if (accepted && !reason.isEmpty()) {
      throw new ApiException(ErrorCode.BAD_PARAMETER, "reason: allowed only for a rejection");
    }
    if (subscribers.require(subscriber).readsTopics()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "'" + subscriber + "' reads messages; reject one with the route 'rejections'");
    }
    Delivery item =
        Backend.read(() -> backend.store().rejections().find(subscriber, id))
            .map(Rejection::item)
            .or(() -> Backend.read(() -> backend.store().deliveryOf(id)))
            .orElseThrow(() -> ApiException.notFound(id));
    if (accepted) {
      backend.await(Backend.write(backend.store().rejections().withdraw(subscriber, id)));
    } else {
      rejections.add(
          subscriber, Delivered.of(item, Optional.empty()), reason, Rejection.Cause.VERDICT);
    }
    return new Written(id, !accepted || of(id).stream().anyMatch(other -> !other.accepted()));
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
    return Backend.read(() -> backend.store().rejections().verdicts(id));
  }
}
