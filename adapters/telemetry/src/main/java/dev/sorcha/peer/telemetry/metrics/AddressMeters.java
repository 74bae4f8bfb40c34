package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.AddressView;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import java.util.Map;

/** Metrics of the node's own address and its reachability. */
final class AddressMeters {

  private final Map<AddressSource, Counter> answered;
  private final Map<AddressSource, Counter> silent;
  private volatile double reachable = Double.NaN;

  AddressMeters(Meters meters) {
    this.answered =
        meters.counters(
            AddressSource.class, "address.answers", "source", "Addresses returned by each source");
    this.silent =
        meters.counters(
            AddressSource.class, "address.failures", "source", "Queries that returned no address");
    Gauge.builder("peer.externally.reachable", this, it -> it.reachable)
        .description("1: peers can dial this node; 0: they cannot; NaN: unknown")
        .register(meters.registry());
  }

  void reachability(AddressView.Verdict verdict) {
    reachable =
        switch (verdict) {
          case PUBLIC -> 1;
          case PRIVATE -> 0;
          case UNKNOWN -> Double.NaN;
        };
  }

  void lookedUp(AddressFindings findings) {
    Counter found = answered.get(findings.source());
    Counter failed = silent.get(findings.source());
    if (found != null && failed != null) {
      found.increment(findings.found().size());
      failed.increment(findings.failures().size());
    }
  }
}
