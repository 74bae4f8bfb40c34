package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.TxId;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the delivery of own submissions. A submission has arrived when every peer that got it on
 * a link has acknowledged a copy on its disk. Peers delay acknowledgements and report the delay, so
 * the time of each copy is known.
 *
 * <p>Only the loop's thread changes the state; any thread may read the figures.
 */
final class ArrivalMeters {

  /**
   * Most submissions observed at a time, the limit of the outbox; a further one replaces the
   * oldest.
   */
  private static final int MAX = 10_000;

  private final LongSupplier nanos;
  private final LinkedHashMap<TxId, Own> watched = new LinkedHashMap<>();
  private final Timer copies;
  private final Counter arrived;
  private volatile long lastNanos;

  /** An own submission with missing acknowledgements. */
  private static final class Own {
    private final long since;
    private final List<LinkId> awaited = new ArrayList<>(2);
    private boolean confirmed;

    Own(long since) {
      this.since = since;
    }
  }

  /**
   * @param nanos monotonic clock in nanoseconds
   */
  ArrivalMeters(Meters meters, LongSupplier nanos) {
    this.nanos = nanos;
    this.copies =
        Timer.builder("transaction.arrival.latency")
            .description("Time from accepting a submission until a peer has it, for each peer")
            .serviceLevelObjectives(TransactionMeters.EDGES)
            .publishPercentiles(0.5, 0.95)
            .distributionStatisticExpiry(TransactionMeters.REMEMBERED)
            .register(meters.registry());
    this.arrived =
        meters.counter(
            "transactions.arrived",
            "Submissions stored by every peer that got them from this node");
  }

  /** An own submission is on disk. */
  void accepted(TxId id) {
    watched.computeIfAbsent(id, _ -> new Own(nanos.getAsLong()));
    if (watched.size() > MAX) {
      watched.pollFirstEntry();
    }
  }

  /** An own submission became a dead letter. */
  void dead(TxId id) {
    watched.remove(id);
  }

  /** The node sends a frame on a link. */
  void sent(LinkId link, Frame frame) {
    if (watched.isEmpty()) {
      return;
    }
    if (frame instanceof Frame.Push(var bodies, var wantsCustody) && wantsCustody) {
      for (Pushed body : bodies) {
        await(link, body.claimed());
      }
    } else if (frame instanceof Frame.Announce(var entries, var wantsCustody, _) && wantsCustody) {
      for (Announcement entry : entries) {
        await(link, entry.id());
      }
    }
  }

  private void await(LinkId link, TxId id) {
    Own own = watched.get(id);
    if (own != null && !own.awaited.contains(link)) {
      own.awaited.add(link);
    }
  }

  /** A peer acknowledged copies on its disk. */
  void stored(LinkId link, Frame.Stored stored) {
    long now = nanos.getAsLong();
    for (int i = 0; i < stored.ids().size(); i++) {
      TxId id = stored.ids().get(i);
      Own own = watched.get(id);
      if (own == null || !own.awaited.remove(link)) {
        continue;
      }
      own.confirmed = true;
      lastNanos = now;
      int held = i < stored.heldMillis().size() ? stored.heldMillis().get(i) : 0;
      if (held > 0) {
        long took = now - own.since - TimeUnit.MILLISECONDS.toNanos(held);
        copies.record(Math.max(0, took), TimeUnit.NANOSECONDS);
      }
      settle(id, own);
    }
  }

  /** The link has ended. */
  void down(LinkId link) {
    for (TxId id : Set.copyOf(watched.keySet())) {
      Own own = watched.get(id);
      if (own != null && own.awaited.remove(link)) {
        settle(id, own);
      }
    }
  }

  private void settle(TxId id, Own own) {
    if (own.confirmed && own.awaited.isEmpty()) {
      watched.remove(id);
      arrived.increment();
    }
  }

  /** Returns the submissions that arrived since the start. */
  long arrived() {
    return (long) arrived.count();
  }

  /** Returns the copies measured since the start. */
  long timed() {
    return copies.count();
  }

  /** Returns a quantile of the last ten minutes; 0 if there are no measurements. */
  double quantileSeconds(double quantile) {
    return TransactionMeters.quantileSeconds(copies, quantile);
  }

  /** Returns the time of the last acknowledgement by a peer, if there was one. */
  Optional<Instant> lastArrived() {
    long last = lastNanos;
    return last == 0
        ? Optional.empty()
        : Optional.of(NodeClock.PROCESS.instant().minusNanos(nanos.getAsLong() - last));
  }
}
