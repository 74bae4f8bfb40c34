package dev.sorcha.peer.node.monitoring;

import dev.sorcha.peer.api.service.ApiCallObserver;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.StageLog;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.telemetry.metrics.Metrics;
import dev.sorcha.peer.telemetry.otlp.OtlpNode;
import dev.sorcha.peer.telemetry.tracing.Tracing;
import dev.sorcha.peer.telemetry.tracing.TracingSettings;
import dev.sorcha.peer.telemetry.trail.TxSteps;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's OpenTelemetry spans, if the settings enable them. Otherwise the node loads no class of
 * OpenTelemetry, starts no thread and does no extra work.
 */
public final class NodeSpans implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NodeSpans.class);

  private final Optional<Tracing> tracing;

  private NodeSpans(Optional<Tracing> tracing) {
    this.tracing = tracing;
  }

  /**
   * Starts the exporter if the settings ask for one. Such settings often apply to all programs of a
   * machine, so an invalid one disables traces but does not stop the node.
   *
   * @param settings OpenTelemetry's settings under the names of its Java properties
   * @param clock monotonic clock
   */
  public static NodeSpans start(
      Map<String, String> settings, OtlpNode node, InstantSource clock, StageLog log) {
    try {
      Optional<TracingSettings> asked = TracingSettings.of(settings);
      if (asked.isEmpty()) {
        return new NodeSpans(Optional.empty());
      }
      Tracing tracing = Tracing.start(asked.get(), node, clock);
      log.stage("traces", "ok", asked.get().endpoint() + "  " + asked.get().sampling());
      return new NodeSpans(Optional.of(tracing));
    } catch (RuntimeException unusable) {
      String why = Errors.messageOf(unusable) + "; no traces are exported";
      log.stage("traces", "none", why);
      LOG.warn("{}", why);
      return new NodeSpans(Optional.empty());
    }
  }

  public boolean isEnabled() {
    return tracing.isPresent();
  }

  // Each method checks first whether tracing is on: a lambda that names Tracing would load the
  // class.

  void countIn(Metrics metrics) {
    if (tracing.isEmpty()) {
      metrics.watchSpans(() -> 0, () -> 0, () -> 0);
      return;
    }
    Tracing spans = tracing.get();
    metrics.watchSpans(spans::exported, spans::dropped, spans::refused);
  }

  /** Returns the listener that writes the spans, if tracing is on. */
  public Optional<TxSteps.Listener> listener() {
    return tracing.isEmpty() ? Optional.empty() : Optional.of(tracing.get().listener());
  }

  /** Returns the observer of calls by applications. */
  public ApiCallObserver callObserver() {
    return tracing.isEmpty() ? ApiCallObserver.NOBODY : new Applications(tracing.get());
  }

  @Override
  public void close() {
    if (tracing.isPresent()) {
      tracing.get().close();
    }
  }

  private record Applications(Tracing tracing) implements ApiCallObserver {

    @Override
    public void called(TxId id, String traceparent) {
      tracing.called(id, traceparent);
    }

    @Override
    public void handedOver(TxId id, String subscriber) {
      tracing.handedOver(id, subscriber);
    }
  }
}
