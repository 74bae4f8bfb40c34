package dev.sorcha.peer.telemetry.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** Gauges of clocks, certificates and refused connections. */
final class SurroundingGauges {

  SurroundingGauges(MeterRegistry registry, Supplier<EnvironmentFigures> around) {
    Gauge.builder(
            "peer.certificate.not.after.timestamp.seconds",
            around,
            it -> it.get().certificateUntil().getEpochSecond())
        .tag("certificate", "node")
        .description("Expiry of the certificate, in Unix seconds")
        .strongReference(true)
        .register(registry);
    Gauge.builder(
            "peer.certificate.not.after.timestamp.seconds",
            around,
            it ->
                it.get()
                    .apiCertificateUntil()
                    .map(until -> (double) until.getEpochSecond())
                    .orElse(Double.NaN))
        .tag("certificate", "api")
        .description("Expiry of the certificate, in Unix seconds")
        .strongReference(true)
        .register(registry);
    Gauge.builder(
            "peer.clock.offset.seconds",
            around,
            it -> it.get().clockAhead().map(ahead -> ahead.toMillis() / 1e3).orElse(Double.NaN))
        .description("Lead of this clock over the median of linked peers; NaN: unknown")
        .strongReference(true)
        .register(registry);
    FunctionCounter.builder("connections.refused", around, it -> it.get().refusedConnections())
        .description("Peer connections refused at a limit")
        .register(registry);
  }
}
