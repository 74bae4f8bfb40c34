package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.facts.StoreStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Gauges of the store. Each one asks the store, which answers from memory. */
final class StoreGauges {

  private final MeterRegistry registry;
  private final Supplier<StoreStatus> store;

  StoreGauges(MeterRegistry registry, Supplier<StoreStatus> store) {
    this.registry = registry;
    this.store = store;
    gauge("store.saves.waiting", "Writes that wait for the disk", StoreStatus::waitingSaves);
    gauge("store.saves.capacity", "Limit of waiting writes", StoreStatus::maxWaitingSaves);
    gauge("store.saves.waiting.bytes", "Bytes that wait for the disk", StoreStatus::waitingBytes);
    gauge("store.saves.capacity.bytes", "Limit of waiting bytes", StoreStatus::maxWaitingBytes);
    gauge("store.reads.waiting", "Reads that wait for the disk", StoreStatus::waitingReads);
    gauge("store.ids", "Known IDs on disk", StoreStatus::rows);
    gauge("store.bodies.bytes", "Bytes of transactions on disk", StoreStatus::bytes);
    gauge("subscribers.suspended", "Suspended subscribers", StoreStatus::suspended);
    gauge(
        "store.filter.wrong.ratio",
        "Estimated false-positive rate of the Bloom filter",
        StoreStatus::filterRate);
    gauge(
        "store.disk.low",
        "1 while the disk is too full for new transactions",
        now -> bit(now.diskLow()));
    gauge(
        "store.damaged",
        "Damaged transactions that await their repair",
        StoreStatus::awaitingRepair);
    gauge("store.failed", "1 while every write fails", now -> bit(now.failed()));
  }

  private static int bit(boolean set) {
    return set ? 1 : 0;
  }

  private void gauge(String name, String description, ToDoubleFunction<StoreStatus> value) {
    Gauge.builder(name, store, it -> value.applyAsDouble(it.get()))
        .description(description)
        .strongReference(true)
        .register(registry);
  }
}
