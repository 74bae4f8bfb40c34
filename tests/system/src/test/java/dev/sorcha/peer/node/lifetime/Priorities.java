package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.core.model.TxId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** The setting {@code Topics.Priority} of each node, and the envelopes that hints have named. */
final class Priorities {
  private static final List<List<String>> CHOICES =
      List.of(List.of("orders"), List.of("stock"), List.of("stock.*", "orders"), List.of("*"));

  private final World world;
  private final Map<Node, PriorityTopics> settings = new HashMap<>();
  private final Set<TxId> hinted = new HashSet<>();
  private Supplier<List<String>> next = List::of;

  Priorities(World world) {
    this.world = world;
  }

  /**
   * Gives half of the private networks priority topics, which one start in five changes. The random
   * source is separate, so that the seed draws the same scenario with and without them.
   */
  void draw(long seed) {
    var random = new SplittableRandom(~seed);
    if (world.scenario.isPrivate() && random.nextBoolean()) {
      List<String> usual = CHOICES.get(random.nextInt(CHOICES.size()));
      next =
          () ->
              switch (random.nextInt(10)) {
                case 0 -> List.of();
                case 1 -> CHOICES.get(random.nextInt(CHOICES.size()));
                default -> usual;
              };
    }
  }

  /** Sets the patterns of the nodes that start from now on. */
  void set(String... patterns) {
    next = () -> List.of(patterns);
  }

  List<String> onStarting(Node node) {
    List<String> patterns = next.get();
    settings.put(node, new PriorityTopics(patterns));
    if (!patterns.isEmpty()) {
      world.transcript.note("%s gives priority to %s", node, patterns);
    }
    return patterns;
  }

  PriorityTopics of(Node node) {
    return settings.getOrDefault(node, PriorityTopics.NONE);
  }

  void onSent(Node from, Frame.History.Hints hints) {
    for (var hint : hints.all()) {
      Tracked tracked = world.ledger.tracked(hint.id());
      hinted.add(hint.id());
      if (tracked.topic.filter(of(from)::matches).isEmpty()
          || tracked.transaction.size() > PriorityTopics.MAX_ENVELOPE_BYTES) {
        world.transcript.violated(
            Promise.BACKLOG_ARRIVES_IN_ORDER, "%s hints %s, which has no priority", from, tracked);
      }
    }
    world.transcript.reachedIf(!hints.entries().isEmpty(), Situation.HINT_FROM_THE_INDEX);
    world.transcript.reachedIf(!hints.forCustody().isEmpty(), Situation.HINT_FROM_THE_OUTBOX);
  }

  boolean wasHinted(TxId id) {
    return hinted.contains(id);
  }
}
