package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.ReplyTo;
import java.util.LinkedHashMap;

/** Callers that wait for an answer of a node. Each gets one answer, or none if the node dies. */
public final class PendingReplies {

  private final Trace trace;

  /** The index of the node that each caller has asked. */
  private final LinkedHashMap<ReplyTo<?>, Integer> waiting = new LinkedHashMap<>();

  private long next;

  PendingReplies(Trace trace) {
    this.trace = trace;
  }

  /** Registers a caller. */
  public <A> ReplyTo<A> ask(SimNode node) {
    ReplyTo<A> reply = new ReplyTo<>(next++);
    waiting.put(reply, node.index());
    return reply;
  }

  /** A node answers. */
  void onAnswered(SimNode node, ReplyTo<?> reply) {
    Integer asked = waiting.remove(reply);
    if (asked == null || asked != node.index()) {
      throw trace.failure("node " + node.index() + " answers twice, or unasked: " + reply);
    }
  }

  /** Removes the callers of a dead node. */
  void onCrashed(SimNode node) {
    waiting.values().removeIf(asked -> asked == node.index());
  }

  /** Callers that wait for an answer. */
  public long waiting() {
    return waiting.size();
  }
}
