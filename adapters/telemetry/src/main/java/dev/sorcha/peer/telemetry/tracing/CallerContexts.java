package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.core.model.TxId;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Trace contexts of pending submissions, from the request until the core gets the transaction.
 * Keeps the newest {@value #MAX}. For one thread at a time.
 */
final class CallerContexts {

  private static final int MAX = 256;
  private static final String HEADER = "traceparent";

  private final Map<TxId, SpanContext> calls = new LinkedHashMap<>();

  /** Stores a trace context. Ignores an invalid one, as the standard requires. */
  void put(TxId id, String traceparent) {
    SpanContext caller = parse(traceparent);
    if (caller.isValid()) {
      if (calls.size() == MAX) {
        calls.remove(calls.keySet().iterator().next());
      }
      calls.put(id, caller);
    }
  }

  Optional<SpanContext> take(TxId id) {
    return Optional.ofNullable(calls.remove(id));
  }

  static SpanContext parse(String traceparent) {
    Context read =
        W3CTraceContextPropagator.getInstance()
            .extract(
                Context.root(),
                traceparent,
                (carrier, name) -> name.equals(HEADER) ? carrier : null);
    return Span.fromContext(read).getSpanContext();
  }
}
