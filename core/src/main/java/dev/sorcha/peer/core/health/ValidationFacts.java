package dev.sorcha.peer.core.health;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;

/**
 * The state of a node's validation.
 *
 * @param waiting the number of transactions in the queue
 * @param accepted the number of valid transactions since the start
 * @param rejected the same for those that were rejected or set aside
 * @param setAside the number of copies of transactions on which the validator has failed
 * @param senders the peers that have lately sent invalid transactions, the latest last
 */
public record ValidationFacts(
    int waiting,
    long accepted,
    long rejected,
    Optional<Absence> absence,
    int setAside,
    List<Sender> senders) {

  /** The facts of a node that does not validate. */
  public static final ValidationFacts NONE =
      new ValidationFacts(0, 0, 0, Optional.empty(), 0, List.of());

  public ValidationFacts {
    senders = List.copyOf(senders);
  }

  /** Why the validator counts as absent. */
  public enum Cause {
    NO_CALL,
    NO_VERDICT,
    /** It has failed on a transaction of which no copy could be kept. */
    NO_ROOM
  }

  /**
   * A validator that does not work.
   *
   * @param oldest the transaction that had waited longest, if any
   */
  public record Absence(Cause cause, Optional<TxId> oldest) {}

  /** The number of invalid transactions from a peer, and the reason for the latest. */
  public record Sender(PeerId peer, long count, String reason) {}

  /** The same facts without the senders. In an open network, anybody can send forgeries. */
  public ValidationFacts withoutSenders() {
    return new ValidationFacts(waiting, accepted, rejected, absence, setAside, List.of());
  }
}
