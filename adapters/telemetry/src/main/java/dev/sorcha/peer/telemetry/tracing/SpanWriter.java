package dev.sorcha.peer.telemetry.tracing;

import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Instant;
import java.util.Optional;

/**
 * Turns completed parts into spans. Each span starts and ends here, with the times of its part, so
 * none stays open. For one thread at a time.
 */
final class SpanWriter {

  private final Tracer tracer;
  private final DerivedIds ids;
  private final PeerId self;

  /**
   * @param ids ID generator of the tracer's provider
   */
  SpanWriter(Tracer tracer, DerivedIds ids, PeerId self) {
    this.tracer = tracer;
    this.ids = ids;
    this.self = self;
  }

  void write(TxId id, Part part) {
    String main = DerivedIds.mainSpan(id, self);
    SpanBuilder builder =
        tracer
            .spanBuilder(part.name())
            .setSpanKind(part.kind())
            .setStartTimestamp(NodeClock.shown(part.from()))
            .setAllAttributes(part.attributes())
            .setAttribute(Part.TRANSACTION, id.hex());
    part.link().ifPresent(builder::addLink);
    Optional<String> span =
        switch (part.place()) {
          case ROOT -> {
            builder.setNoParent();
            yield Optional.empty();
          }
          case MAIN_ROOT -> {
            builder.setNoParent();
            yield Optional.of(main);
          }
          case MAIN_BELOW_PEER -> {
            String above = DerivedIds.mainSpan(id, part.sender().orElse(self));
            builder.setParent(parent(remote(DerivedIds.trace(id), above)));
            yield Optional.of(main);
          }
          case BELOW_MAIN -> {
            builder.setParent(parent(local(DerivedIds.trace(id), main)));
            yield Optional.empty();
          }
        };
    ids.next(DerivedIds.trace(id), span);
    Span begun = builder.startSpan();
    part.events().forEach(event -> begun.addEvent(event.name(), NodeClock.shown(event.at())));
    part.failure().ifPresent(why -> begun.setStatus(StatusCode.ERROR, why));
    begun.end(NodeClock.shown(notBefore(part.from(), part.to())));
  }

  private static Instant notBefore(Instant from, Instant to) {
    return to.isBefore(from) ? from : to;
  }

  private static Context parent(SpanContext span) {
    return Context.root().with(Span.wrap(span));
  }

  /**
   * Returns the context of the sender's span. The peer does not send it: all nodes derive the same
   * IDs.
   */
  private static SpanContext remote(String trace, String span) {
    return SpanContext.createFromRemoteParent(
        trace, span, TraceFlags.getSampled(), TraceState.getDefault());
  }

  private static SpanContext local(String trace, String span) {
    return SpanContext.create(trace, span, TraceFlags.getSampled(), TraceState.getDefault());
  }
}
