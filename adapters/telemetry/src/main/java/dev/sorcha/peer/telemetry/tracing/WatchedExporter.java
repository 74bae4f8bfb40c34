package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.telemetry.otlp.OtlpSdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;

/** Counts spans that the collector accepts and refuses. */
final class WatchedExporter implements SpanExporter {

  private final SpanExporter exporter;
  private final SpanBacklog backlog;

  WatchedExporter(SpanExporter exporter, SpanBacklog backlog) {
    this.exporter = exporter;
    this.backlog = backlog;
  }

  @Override
  public CompletableResultCode export(Collection<SpanData> spans) {
    int count = spans.size();
    backlog.left(count);
    CompletableResultCode result = exporter.export(spans);
    result.whenComplete(() -> {
      if (result.isSuccess()) {
        backlog.taken(count);
      } else {
        backlog.refused(count, OtlpSdk.reason(result));
      }
    });
    return result;
  }

  @Override
  public CompletableResultCode flush() {
    return exporter.flush();
  }

  @Override
  public CompletableResultCode shutdown() {
    return exporter.shutdown();
  }
}
