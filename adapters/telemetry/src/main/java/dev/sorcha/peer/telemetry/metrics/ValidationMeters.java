package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.health.ValidationFacts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The validator's verdicts, and what waits for it. All are 0 on a node that does not validate. */
final class ValidationMeters {

  private volatile Supplier<ValidationFacts> source = () -> ValidationFacts.NONE;

  ValidationMeters(MeterRegistry registry) {
    verdicts("accepted", ValidationFacts::accepted, registry);
    verdicts("rejected", ValidationFacts::rejected, registry);
    Gauge.builder("validation.waiting", () -> source.get().waiting())
        .description("Transactions that wait for the validator")
        .register(registry);
    Gauge.builder("validation.set.aside", () -> source.get().setAside())
        .description("Copies of transactions on which the validator has failed")
        .register(registry);
  }

  void watch(Supplier<ValidationFacts> facts) {
    source = facts;
  }

  private void verdicts(
      String verdict, ToDoubleFunction<ValidationFacts> count, MeterRegistry registry) {
    FunctionCounter.builder("transactions.judged", this, it -> count.applyAsDouble(it.source.get()))
        .tag("verdict", verdict)
        .description("Verdicts of the validator")
        .register(registry);
  }
}
