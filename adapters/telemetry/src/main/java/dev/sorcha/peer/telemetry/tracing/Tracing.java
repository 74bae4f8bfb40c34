package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.telemetry.otlp.OtlpNode;
import dev.sorcha.peer.telemetry.otlp.OtlpSdk;
import dev.sorcha.peer.telemetry.trail.TxSteps;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * Exports the routes of transactions as spans, by OTLP over HTTP. Each node has its own instance,
 * and nothing is registered globally.
 */
public final class Tracing implements AutoCloseable {

  /** Part of the ten seconds for a stop (guarantee D9). */
  private static final long FLUSH_SECONDS = 2;

  private final SdkTracerProvider provider;
  private final SpanBacklog backlog;
  private final TransactionWatch watch;

  private Tracing(SdkTracerProvider provider, SpanBacklog backlog, TransactionWatch watch) {
    this.provider = provider;
    this.backlog = backlog;
    this.watch = watch;
  }

  /**
   * Starts the exporter, without waiting for a connection to the collector.
   *
   * @param clock monotonic clock
   * @throws IllegalArgumentException with the SDK's message if a setting is invalid
   */
  public static Tracing start(TracingSettings settings, OtlpNode node, InstantSource clock) {
    DerivedIds ids = new DerivedIds();
    SpanBacklog backlog = new SpanBacklog(settings.endpoint(), settings.queue());
    SdkTracerProvider provider =
        OtlpSdk.start(
                OtlpSdk.builder(settings.forSdk(), node)
                    .addTracerProviderCustomizer((spans, config) -> spans.setIdGenerator(ids))
                    .addSpanExporterCustomizer((otlp, config) -> new WatchedExporter(otlp, backlog))
                    .addSpanProcessorCustomizer(
                        (batch, config) -> new BoundedProcessor(batch, backlog)))
            .getSdkTracerProvider();
    return new Tracing(
        provider,
        backlog,
        new TransactionWatch(
            provider.get("dev.sorcha.peer", node.version()),
            ids,
            provider.getSampler(),
            node.id(),
            clock));
  }

  /** Returns the listener that writes the spans. */
  public TxSteps.Listener listener() {
    return watch;
  }

  /**
   * An application is about to submit a transaction within its own trace.
   *
   * @param traceparent as the application sent it
   */
  public void called(TxId id, String traceparent) {
    watch.called(id, traceparent);
  }

  /**
   * A transaction was written to an application's stream.
   *
   * @param subscriber name of the subscriber, or empty
   */
  public void handedOver(TxId id, String subscriber) {
    watch.handedOver(id, subscriber);
  }

  /** Returns the spans accepted by the collector since the start. */
  public long exported() {
    return backlog.exported();
  }

  /** Returns the spans lost because too many waited. */
  public long dropped() {
    return backlog.dropped();
  }

  /** Returns the spans lost because the collector refused them or did not answer. */
  public long refused() {
    return backlog.refused();
  }

  /**
   * Writes unfinished parts and exports waiting spans for at most {@value #FLUSH_SECONDS} seconds.
   * Spans not accepted by then are lost. The SDK's threads are daemons and end by themselves.
   */
  @Override
  public void close() {
    watch.end();
    provider.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS);
  }
}
