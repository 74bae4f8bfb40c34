package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.base.facts.MessageCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Counters of messages. No label names a topic, because any peer can create topics and the metrics
 * need no token.
 */
final class MessageMeters {

  private volatile Supplier<MessageCounts> source = () -> MessageCounts.NONE;

  MessageMeters(MeterRegistry registry) {
    counter("messages.published", MessageCounts::published)
        .description("Messages accepted from this node's applications")
        .register(registry);
    indexed("next", MessageCounts::next).register(registry);
    indexed("late", MessageCounts::late).register(registry);
    indexed("reused", MessageCounts::reused).register(registry);
    counter("message.gaps", MessageCounts::gaps)
        .description("Ranges of messages for which the node has stopped waiting")
        .register(registry);
    counter("message.envelopes.invalid", MessageCounts::invalidEnvelopes)
        .description("Envelopes with a wrong format, signature or network")
        .register(registry);
  }

  void watch(Supplier<MessageCounts> counts) {
    source = counts;
  }

  private FunctionCounter.Builder<MessageMeters> indexed(
      String order, ToLongFunction<MessageCounts> value) {
    return counter("messages.indexed", value)
        .tag("order", order)
        .description("Messages of all origins that became available to subscribers");
  }

  private FunctionCounter.Builder<MessageMeters> counter(
      String name, ToLongFunction<MessageCounts> value) {
    return FunctionCounter.builder(name, this, it -> (double) value.applyAsLong(it.source.get()));
  }
}
