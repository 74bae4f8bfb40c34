package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.TxId;
import java.util.Optional;
import java.util.OptionalLong;

/** The outcome of a request to publish. */
public sealed interface PublishResult {

  /** Returns the refusal for a topic in which a leaf may not publish. */
  static Optional<PublishResult> refusalOfLeaf(LeafRights rights, String topic) {
    return rights.mayPublish(topic)
        ? Optional.empty()
        : Optional.of(
            new Refused(
                Report.Refusal.READ_ONLY,
                "this leaf may not publish in '%s' (allowed: %s); that can be changed at the authority, with the command 'network rights'"
                    .formatted(
                        topic, rights.publish().isEmpty() ? "no topic" : rights.publishText())));
  }

  /**
   * The messages are on this node's disk.
   *
   * @param envelope the hash of the transaction that carries them
   * @param already whether an earlier request with the same ID has published them
   * @param signedAt the envelope's time in Unix milliseconds, which a retry does not know
   */
  record Published(
      TxId envelope,
      long epoch,
      long firstNumber,
      int count,
      boolean already,
      OptionalLong signedAt)
      implements PublishResult {

    public Published(TxId envelope, long epoch, long firstNumber, int count, boolean already) {
      this(envelope, epoch, firstNumber, count, already, OptionalLong.empty());
    }
  }

  /** The node has refused the envelope. After some codes, it may have kept it nevertheless. */
  record Refused(Report.Refusal code, String detail) implements PublishResult {}

  /** The node is overloaded, and the outcome is unknown. */
  record Busy(String detail) implements PublishResult {}

  /** An earlier request had the same ID and other messages. */
  record IdReused(String key) implements PublishResult {}

  /** An earlier request of the same {@link RequestChain} has failed. */
  record Skipped() implements PublishResult {}
}
