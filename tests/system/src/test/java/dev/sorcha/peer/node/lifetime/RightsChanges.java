package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.LeafRights;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Withdraws, returns and newly grants the rights of leaves in a drawn life, from a random stream of
 * its own.
 */
final class RightsChanges {
  private static final int TICKS_PER_CHANGE = 20;
  private static final int TICKS_PER_MESSAGE = 12;

  /** No leaf may publish or receive this topic at first. */
  private static final String NEW_TOPIC = "returns";

  private static final List<String> PATTERNS =
      List.of("stock", "stock.*", "stock.north", "orders", NEW_TOPIC);

  private final World world;
  private final Optional<MemberChanges> members;
  private final SplittableRandom random;

  RightsChanges(World world, Optional<MemberChanges> members, long seed) {
    this.world = world;
    this.members = members;
    this.random = new SplittableRandom(~seed);
  }

  /** This holds for a third of the harsh seeds that have leaves. */
  static boolean areDrawnBy(long seed) {
    return Math.floorMod(seed, 9) == 3;
  }

  /** One step of a drawn life. */
  void tick() {
    for (Node leaf : leaves()) {
      if (random.nextInt(TICKS_PER_CHANGE) == 0) {
        toggle(leaf, random.nextInt(3) == 0 ? LeafRights.Kind.PUBLISH : LeafRights.Kind.RECEIVE);
      }
      if (leaf.rights.now().mayPublish(NEW_TOPIC) && random.nextInt(TICKS_PER_MESSAGE) == 0) {
        leaf.running().ifPresent(run -> world.messaging.publish(run, NEW_TOPIC));
      }
    }
  }

  private void toggle(Node leaf, LeafRights.Kind kind) {
    List<String> patterns = new ArrayList<>(leaf.rights.now().patterns(kind));
    String pattern = PATTERNS.get(random.nextInt(PATTERNS.size()));
    if (!patterns.remove(pattern)) {
      patterns.add(pattern);
    }
    change(leaf, leaf.rights.now().with(kind, patterns));
  }

  /** Returns every withdrawn right, so that the audit demands all that was published meanwhile. */
  void returnAll() {
    for (Node leaf : leaves()) {
      LeafRights all = leaf.rights.now();
      for (LeafRights.Kind kind : LeafRights.Kind.values()) {
        all =
            all.with(
                kind,
                leaf.rights
                    .since(RightsHistory.ALWAYS)
                    .flatMap(it -> it.patterns(kind).stream())
                    .distinct()
                    .toList());
      }
      change(leaf, all);
    }
  }

  private void change(Node leaf, LeafRights rights) {
    if (members.map(it -> it.changeRights(leaf, rights)).orElse(true)) {
      world.leaves.change(leaf, rights);
    }
  }

  private List<Node> leaves() {
    return world.nodes.stream().filter(it -> it.isLeaf).toList();
  }
}
