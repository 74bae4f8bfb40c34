package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingDecision;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Transactions that are being traced: {@value #MAX} at most, each for {@link #MAX_DURATION}. Parts
 * that are open at the end are written as unfinished. The hash decides the selection, so nodes with
 * the same ratio trace the same transactions. For one thread at a time.
 */
final class ActiveTraces {

  /**
   * Enough for all traces of ten minutes at 100 transactions a second, 1 % of them traced. A guess.
   */
  static final int MAX = 1_000;

  /** Limit of transactions that were only announced. They need less memory and leave no span. */
  static final int MAX_HEARD = 4_000;

  /**
   * Longest trace. Retries of own transactions have growing pauses; after this time the outbox has
   * the details.
   */
  static final Duration MAX_DURATION = Duration.ofMinutes(10);

  private final Sampler sampler;
  private final SpanWriter writer;
  private final Map<TxId, ActiveTrace> ways = new LinkedHashMap<>();

  /**
   * First announcements. They do not start a trace: most are of transactions that are already here.
   */
  private final Map<TxId, ActiveTrace.Heard> heard = new LinkedHashMap<>();

  ActiveTraces(Sampler sampler, SpanWriter writer) {
    this.sampler = sampler;
    this.writer = writer;
  }

  /** Returns the route of a traced transaction. */
  Optional<ActiveTrace> find(TxId id) {
    return Optional.ofNullable(ways.get(id));
  }

  /** A peer announced a transaction. */
  void heard(TxId id, PeerId from, Instant now) {
    if (!ways.containsKey(id) && !heard.containsKey(id) && isFollowed(id)) {
      if (heard.size() == MAX_HEARD) {
        heard.remove(heard.keySet().iterator().next());
      }
      heard.put(id, new ActiveTrace.Heard(from, now));
    }
  }

  /** Returns the route of a transaction, or starts one; empty if the transaction is not sampled. */
  Optional<ActiveTrace> follow(TxId id, Instant now) {
    ActiveTrace known = ways.get(id);
    if (known != null || !isFollowed(id)) {
      return Optional.ofNullable(known);
    }
    if (ways.size() == MAX) {
      endOldest(now);
    }
    ActiveTrace way = new ActiveTrace(id, writer, now);
    ActiveTrace.Heard before = heard.remove(id);
    if (before != null) {
      way.heard(before.from(), before.at());
    }
    ways.put(id, way);
    return Optional.of(way);
  }

  /** Asks the sampler, which decides by the trace ID alone. */
  boolean isFollowed(TxId id) {
    return sampler
        .shouldSample(
            Context.root(),
            DerivedIds.trace(id),
            "transaction",
            SpanKind.INTERNAL,
            Attributes.empty(),
            List.of())
        .getDecision()
        .equals(SamplingDecision.RECORD_AND_SAMPLE);
  }

  /** A peer disconnected, so its pending requests have failed. */
  void lost(PeerId peer, Instant now) {
    ways.values().forEach(way -> way.missed(peer, "link_lost", now));
  }

  /** Ends traces that exceed {@link #MAX_DURATION}. */
  void sweep(Instant now) {
    Instant before = now.minus(MAX_DURATION);
    while (!ways.isEmpty() && ways.values().iterator().next().begun().isBefore(before)) {
      endOldest(now);
    }
  }

  /** Ends all traces. */
  void end(Instant now) {
    while (!ways.isEmpty()) {
      endOldest(now);
    }
  }

  private void endOldest(Instant now) {
    var oldest = ways.entrySet().iterator();
    ActiveTrace way = oldest.next().getValue();
    oldest.remove();
    way.end(now);
  }
}
