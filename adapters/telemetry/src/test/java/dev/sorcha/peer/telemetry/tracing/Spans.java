package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.PeerId;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Collects ended spans in a list. */
final class Spans implements SpanExporter {

  final List<SpanData> all = new ArrayList<>();

  /** Creates the watch of a node that exports its spans to this list. */
  TransactionWatch watch(PeerId node, Sampler sampler, InstantSource clock) {
    DerivedIds ids = new DerivedIds();
    return new TransactionWatch(
        provider(this, ids, sampler).get("test"), ids, sampler, node, clock);
  }

  static SpanWriter writerToNowhere() {
    DerivedIds ids = new DerivedIds();
    return new SpanWriter(
        provider(new Spans(), ids, Sampler.alwaysOn()).get("test"),
        ids,
        new PeerId("a".repeat(64)));
  }

  private static SdkTracerProvider provider(Spans to, DerivedIds ids, Sampler sampler) {
    return SdkTracerProvider.builder()
        .setIdGenerator(ids)
        .setSampler(sampler)
        .addSpanProcessor(SimpleSpanProcessor.create(to))
        .build();
  }

  /** Returns the only span with this name. */
  SpanData one(String name) {
    List<SpanData> found = named(name);
    if (found.size() != 1) {
      throw new AssertionError(name + ": " + found.size() + " of " + names());
    }
    return found.getFirst();
  }

  List<SpanData> named(String name) {
    return all.stream().filter(span -> span.getName().equals(name)).toList();
  }

  List<String> names() {
    return all.stream().map(SpanData::getName).toList();
  }

  @Override
  public CompletableResultCode export(Collection<SpanData> spans) {
    all.addAll(spans);
    return CompletableResultCode.ofSuccess();
  }

  @Override
  public CompletableResultCode flush() {
    return CompletableResultCode.ofSuccess();
  }

  @Override
  public CompletableResultCode shutdown() {
    return CompletableResultCode.ofSuccess();
  }
}
