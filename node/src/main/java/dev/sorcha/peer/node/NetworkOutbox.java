package dev.sorcha.peer.node;

import dev.sorcha.peer.api.service.publishing.Submitter;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.topics.publishing.EnvelopeOutbox;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** The way of envelopes into the network. Only the publisher's thread uses it. */
final class NetworkOutbox implements EnvelopeOutbox {
  /** Finding the size limit takes a question to the core, which is too much for each envelope. */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

  private final Submitter submitter;
  private final IntSupplier currentLimit;
  private int limit;
  private long refreshAt = System.nanoTime();

  NetworkOutbox(Submitter submitter, IntSupplier currentLimit) {
    this.submitter = submitter;
    this.currentLimit = currentLimit;
  }

  @Override
  public CompletableFuture<Report.OfSubmission> submit(
      Transaction envelope, String application, boolean isUrgent, boolean hasPriority) {
    return submitter.submitEnvelope(envelope, application, isUrgent, hasPriority);
  }

  @Override
  public int sizeLimit() {
    if (System.nanoTime() - refreshAt >= 0) {
      limit = currentLimit.getAsInt();
      refreshAt = System.nanoTime() + REFRESH_INTERVAL.toNanos();
    }
    return limit;
  }
}
