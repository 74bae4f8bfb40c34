package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.model.TxId;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.ValueAtPercentile;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Metrics of the size of transactions, the latency of own ones, and the cost of announcements. */
final class TransactionMeters {

  /** Most own submissions timed at once, the limit of the outbox; further ones are not timed. */
  private static final int MAX_TIMED = 10_000;

  /** Period of the quantiles: long enough to see them after a burst. */
  static final Duration REMEMBERED = Duration.ofMinutes(10);

  /** Estimated size of an announced ID with its length and its share of the frame. */
  private static final int ENTRY_BYTES = 36;

  private static final int FRAME_BYTES = 40;

  /**
   * Edges of the histogram; they include both targets of the original services, 500 ms and 60 s.
   */
  static final Duration[] EDGES = {
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(25),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(250),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofMillis(2_500),
    Duration.ofSeconds(5),
    Duration.ofSeconds(10),
    Duration.ofSeconds(30),
    Duration.ofSeconds(60)
  };

  private static final double[] QUANTILES = {0.5, 0.95, 0.99};

  private final LongSupplier nanos;
  private final Map<TxId, Long> begun = new LinkedHashMap<>();
  private final Timer distribution;
  private final DistributionSummary size;
  private final Counter told;
  private final Counter heard;
  private final Counter tellingBytes;

  /**
   * @param nanos monotonic clock in nanoseconds
   */
  TransactionMeters(Meters meters, LongSupplier nanos) {
    this.nanos = nanos;
    this.distribution =
        Timer.builder("transaction.distribution.latency")
            .description(
                "Time from accepting a submission until enough peers acknowledged it and it"
                    + " spreads")
            .serviceLevelObjectives(EDGES)
            .publishPercentiles(QUANTILES)
            .distributionStatisticExpiry(REMEMBERED)
            .register(meters.registry());
    this.size =
        DistributionSummary.builder("transaction.size")
            .baseUnit("bytes")
            .description("Size of accepted and received transactions")
            .serviceLevelObjectives(
                256, 1 << 10, 4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20, 10 << 20)
            .register(meters.registry());
    this.told = notifications(meters, "sent");
    this.heard = notifications(meters, "received");
    this.tellingBytes =
        meters.counter("gossip.notification.bytes", "Estimated bytes of announcements");
  }

  private static Counter notifications(Meters meters, String direction) {
    return meters.counter("gossip.notifications", "direction", direction, "Announced transactions");
  }

  /** An own submission is on disk. */
  void accepted(TxId id, int bytes) {
    size.record(bytes);
    if (begun.size() < MAX_TIMED) {
      begun.put(id, nanos.getAsLong());
    }
  }

  /** A new transaction arrived from a peer. */
  void learned(int bytes) {
    size.record(bytes);
  }

  /** Enough peers have stored an own submission. */
  void inCustody(TxId id) {
    Long start = begun.remove(id);
    if (start != null) {
      distribution.record(nanos.getAsLong() - start, TimeUnit.NANOSECONDS);
    }
  }

  /** An own submission became a dead letter. */
  void dead(TxId id) {
    begun.remove(id);
  }

  /** A message to a peer announces this many transactions. */
  void told(int entries) {
    told.increment(entries);
    tellingBytes.increment(FRAME_BYTES + (double) entries * ENTRY_BYTES);
  }

  /** A message of a peer announced this many transactions. */
  void heard(int entries) {
    heard.increment(entries);
  }

  /**
   * Returns the latency under its original name without a unit: a summary in seconds, NaN without
   * measurements.
   */
  MetricSnapshot originalSummary() {
    List<Quantile> quantiles = new ArrayList<>();
    for (double quantile : QUANTILES) {
      double seconds = quantileSeconds(quantile);
      quantiles.add(new Quantile(quantile, seconds > 0 ? seconds : Double.NaN));
    }
    return SummarySnapshot.builder()
        .name("transaction_distribution_latency")
        .help("transaction_distribution_latency_seconds over the last ten minutes")
        .dataPoint(
            SummaryDataPointSnapshot.builder()
                .quantiles(Quantiles.of(quantiles))
                .count(distribution.count())
                .sum(distribution.totalTime(TimeUnit.SECONDS))
                .build())
        .build();
  }

  /** Returns a quantile of the last ten minutes; 0 if there are no measurements. */
  double quantileSeconds(double quantile) {
    return quantileSeconds(distribution, quantile);
  }

  static double quantileSeconds(Timer timer, double quantile) {
    for (ValueAtPercentile value : timer.takeSnapshot().percentileValues()) {
      if (value.percentile() == quantile) {
        return value.value(TimeUnit.NANOSECONDS) / 1e9;
      }
    }
    return 0;
  }

  /** Returns the number of announcements, counted per transaction and peer. */
  long toldEntries() {
    return (long) told.count();
  }

  /** Returns the estimated size of all announcements. */
  long tellingBytes() {
    return (long) tellingBytes.count();
  }

  /** Returns the number of measurements since the start. */
  long measured() {
    return distribution.count();
  }
}
