package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.model.LeafRights;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The rights of one leaf over time, in the nanoseconds of the simulation. */
final class RightsHistory {
  /** The time of the first rights, which also cover what was published before the leaf joined. */
  static final long ALWAYS = -1;

  private final NavigableMap<Long, LeafRights> changes = new TreeMap<>();

  RightsHistory(LeafRights first) {
    changes.put(ALWAYS, first);
  }

  void set(long nanos, LeafRights rights) {
    if (!rights.equals(now())) {
      changes.put(nanos, rights);
    }
  }

  LeafRights first() {
    return changes.firstEntry().getValue();
  }

  LeafRights now() {
    return changes.lastEntry().getValue();
  }

  /** All rights that were in force at a time or later. */
  Stream<LeafRights> since(long nanos) {
    return changes.tailMap(changes.floorKey(Math.max(ALWAYS, nanos))).values().stream();
  }

  /** When the leaf could first receive the topic of a transaction. */
  long firstGrantOf(Tracked tracked) {
    return changes.entrySet().stream()
        .filter(it -> permits(it.getValue(), tracked))
        .mapToLong(Map.Entry::getKey)
        .findFirst()
        .orElse(Holdings.NEVER);
  }

  /** Whether it could receive that topic without a break since a time. */
  boolean isUnbrokenSince(long nanos, Tracked tracked) {
    return since(nanos).allMatch(it -> permits(it, tracked));
  }

  /** The same for the right to publish it. */
  boolean mayPublishSince(long nanos, Tracked tracked) {
    return since(nanos).allMatch(it -> tracked.topic.filter(it::mayPublish).isPresent());
  }

  /** How often a topic to receive was added or returned after a time. */
  long timesGrownSince(long nanos) {
    return changes.tailMap(Math.max(ALWAYS, nanos), false).entrySet().stream()
        .filter(it ->
            !it.getValue().beyond(changes.lowerEntry(it.getKey()).getValue()).receive().isEmpty())
        .count();
  }

  static boolean permits(LeafRights rights, Tracked tracked) {
    return tracked.topic.filter(rights::mayReceive).isPresent();
  }
}
