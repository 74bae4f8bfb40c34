package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.topics.envelope.Envelope;
import java.util.concurrent.CompletableFuture;

/** Submits envelopes as transactions. No peer may get one before this node's fsync. */
@FunctionalInterface
public interface EnvelopeOutbox {

  /** Every release packs envelopes up to this size, so it suits nodes whose limit is unknown. */
  int BASE_PACKED_BYTES = (256 << 10) + Envelope.MAX_OVERHEAD_BYTES;

  /** No envelope of several requests is larger. Every leaf accepts this size. */
  int MAX_PACKED_BYTES = 512 << 10;

  /**
   * Must not block. The future fails if the node is overloaded or has stopped.
   *
   * @param isUrgent whether a publisher waits for the copies of peers
   * @param hasPriority whether it may use the reserves for priority topics
   */
  CompletableFuture<Report.OfSubmission> submit(
      Transaction envelope, String application, boolean isUrgent, boolean hasPriority);

  /** The size that other nodes are known to limit an envelope to. It may block briefly. */
  default int sizeLimit() {
    return Integer.MAX_VALUE;
  }
}
