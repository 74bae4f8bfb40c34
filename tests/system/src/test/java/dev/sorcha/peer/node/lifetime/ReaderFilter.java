package dev.sorcha.peer.node.lifetime;

import java.util.List;
import java.util.Optional;

/**
 * What a reader asks for. The test lists the selected topics itself, so that it does not rely on
 * the node's matching of patterns.
 */
record ReaderFilter(String patterns, List<String> topics, Optional<Node> origin) {
  static final ReaderFilter ALL = new ReaderFilter("*", Messaging.TOPICS, Optional.empty());

  static ReaderFilter draw(World world) {
    Optional<Node> origin = Optional.of(world.pick(world.nodes));
    Optional<Node> anyOrOne = origin.filter(_ -> world.random.nextBoolean());
    return world.pick(
        List.of(
            new ReaderFilter("*", Messaging.TOPICS, origin),
            new ReaderFilter("stock", List.of("stock"), anyOrOne),
            new ReaderFilter("stock.*", List.of("stock.north", Tables.TOPIC), anyOrOne),
            new ReaderFilter(
                "orders,stock.*", List.of("orders", "stock.north", Tables.TOPIC), anyOrOne)));
  }

  boolean selects(Messaging.Series series) {
    return hasTopicOf(series)
        && origin.stream().allMatch(it -> it.firstId().equals(series.origin().firstId()));
  }

  boolean hasTopicOf(Messaging.Series series) {
    return patterns.equals("*") || topics.contains(series.topic());
  }

  /** The filter as a request names it. */
  String terms() {
    return patterns + origin.map(it -> ",origin:" + it.firstId().hex()).orElse("");
  }

  @Override
  public String toString() {
    return patterns + origin.map(it -> " from " + it).orElse("");
  }
}
