package dev.sorcha.peer.telemetry.tracing;

import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;

/**
 * Limits the spans that wait for the SDK's batches, and counts the lost ones. The SDK would drop
 * them silently.
 */
final class BoundedProcessor implements SpanProcessor {

  private final SpanProcessor batches;
  private final SpanBacklog backlog;

  BoundedProcessor(SpanProcessor batches, SpanBacklog backlog) {
    this.batches = batches;
    this.backlog = backlog;
  }

  @Override
  public void onStart(Context parent, ReadWriteSpan span) {}

  @Override
  public boolean isStartRequired() {
    return false;
  }

  @Override
  public void onEnd(ReadableSpan span) {
    if (backlog.enters()) {
      batches.onEnd(span);
    }
  }

  @Override
  public boolean isEndRequired() {
    return true;
  }

  @Override
  public CompletableResultCode shutdown() {
    return batches.shutdown();
  }

  @Override
  public CompletableResultCode forceFlush() {
    return batches.forceFlush();
  }
}
