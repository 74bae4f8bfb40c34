package dev.sorcha.peer.telemetry.tracing;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts spans that wait for the collector, were exported or were lost. Logs a problem once when it
 * begins and once when it ends, not per span or batch. Thread-safe.
 */
final class SpanBacklog {

  private static final Logger log = LoggerFactory.getLogger(SpanBacklog.class);

  private final String collector;
  private final int max;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicBoolean full = new AtomicBoolean();
  private final AtomicBoolean failing = new AtomicBoolean();
  private final LongAdder exported = new LongAdder();
  private final LongAdder dropped = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /**
   * @param collector address of the collector, for messages
   * @param max limit of waiting spans; at least 1
   */
  SpanBacklog(String collector, int max) {
    this.collector = collector;
    this.max = max;
  }

  /** Adds a span. Returns false if the limit is reached and the span is lost. */
  boolean enters() {
    if (waiting.getAndIncrement() < max) {
      return true;
    }
    waiting.getAndDecrement();
    dropped.increment();
    if (!full.getAndSet(true)) {
      log.atWarn()
          .addKeyValue("collector", collector)
          .addKeyValue("waiting", max)
          .log("spans-dropped");
    }
    return false;
  }

  /** Removes spans that are being sent. */
  void left(int spans) {
    waiting.addAndGet(-spans);
  }

  /** The collector accepted these spans. */
  void taken(int spans) {
    exported.add(spans);
    full.set(false);
    if (failing.getAndSet(false)) {
      log.atInfo().addKeyValue("collector", collector).log("spans-exported-again");
    }
  }

  /** The collector refused these spans or did not answer. */
  void refused(int spans, String reason) {
    refused.add(spans);
    if (!failing.getAndSet(true)) {
      log.atWarn()
          .addKeyValue("collector", collector)
          .addKeyValue("reason", reason)
          .log("spans-not-exported");
    }
  }

  /** Returns the spans accepted by the collector since the start. */
  long exported() {
    return exported.sum();
  }

  /** Returns the spans lost because the limit was reached. */
  long dropped() {
    return dropped.sum();
  }

  /** Returns the spans lost because the collector refused them or did not answer. */
  long refused() {
    return refused.sum();
  }
}
