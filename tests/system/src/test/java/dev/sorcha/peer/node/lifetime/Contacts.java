package dev.sorcha.peer.node.lifetime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Predicate;

/** Records when two nodes could exchange their logs: both were healthy, and their link was free. */
final class Contacts {
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  /** A contact of this length is enough to read a log, fetch from it and take over its cursors. */
  static final long EXCHANGE_NANOS = Duration.ofSeconds(25).toNanos();

  private record Pair(Node one, Node other) {}

  private record Period(long from, long until) {}

  private final World world;
  private final Map<Pair, List<Period>> periods = new HashMap<>();
  private long sampledAt;

  Contacts(World world) {
    this.world = world;
    world.simulation.after(SAMPLE_INTERVAL, this::sample);
  }

  private void sample() {
    long now = world.simulation.nanos();
    Duration elapsed = world.simulation.since(sampledAt);
    boolean wasSuspended = elapsed.compareTo(SAMPLE_INTERVAL.multipliedBy(2)) > 0;
    // A node fetches from one neighbour at a time, so a busy line can hold up its other reads too.
    if (!wasSuspended && !world.network.wasBusyWithin(elapsed)) {
      List<Node> calm =
          world.nodes.stream().filter(it -> it.isHealthy() && it.disturbedAt < sampledAt).toList();
      for (Node one : calm) {
        calm.stream()
            .filter(other -> world.network.areLinked(one, other, elapsed))
            .forEach(other -> extend(new Pair(one, other), now));
      }
    }
    sampledAt = now;
    world.simulation.after(SAMPLE_INTERVAL, this::sample);
  }

  private void extend(Pair pair, long now) {
    List<Period> all = periods.computeIfAbsent(pair, _ -> new ArrayList<>());
    boolean goesOn = !all.isEmpty() && all.getLast().until() == sampledAt;
    all.add(new Period(goesOn ? all.removeLast().from() : sampledAt, now));
  }

  private List<Period> between(Node one, Node other) {
    return periods.getOrDefault(new Pair(one, other), List.of());
  }

  /** Whether two nodes had any contact between two times. */
  boolean met(Node one, Node other, long from, long until) {
    return between(one, other).stream().anyMatch(it -> it.until() > from && it.from() < until);
  }

  /** Whether a node was ever in contact with two others at the same time. */
  boolean metBoth(Node node, Node one, Node other) {
    return between(node, one).stream().anyMatch(it -> met(node, other, it.from(), it.until()));
  }

  /**
   * Whether a member is gone, a node has returned to a backup from before its admission, and no
   * other remaining node had any contact in between.
   */
  boolean isForgottenMember(Node member) {
    long joinedAt = member.history.joinedAt;
    Predicate<Node> hasForgotten =
        it -> it.history.restoredTo < joinedAt && joinedAt < it.history.restoredAt;
    long until =
        world.everyNode.stream()
            .filter(hasForgotten)
            .mapToLong(it -> it.history.restoredAt)
            .max()
            .orElse(-1);
    return member.member.isPresent()
        && !world.nodes.contains(member)
        && until >= 0
        && world.nodes.stream()
            .filter(hasForgotten.negate())
            .noneMatch(
                it -> world.everyNode.stream().anyMatch(other -> met(it, other, joinedAt, until)));
  }

  /** The beginning of the first full exchange between two times. */
  OptionalLong firstExchange(Node one, Node other, long from, long until) {
    return between(one, other).stream()
        .filter(it -> Math.min(until, it.until()) - Math.max(from, it.from()) >= EXCHANGE_NANOS)
        .mapToLong(it -> Math.max(from, it.from()))
        .findFirst();
  }

  /**
   * The time up to which a reader must know what a log contained; -1 if it need know nothing.
   * Members also learn that through each other, because they pass their cursors on.
   */
  long knownUntil(Node reader, Node log) {
    Map<Node, Long> known = new HashMap<>(Map.of(reader, world.simulation.nanos()));
    Queue<Node> relays = new ArrayDeque<>(List.of(reader));
    while (!relays.isEmpty()) {
      Node relay = relays.remove();
      for (Node next : world.everyNode) {
        long at = next.isLeaf ? -1 : lastExchange(relay, next, known.getOrDefault(relay, -1L));
        if (at > known.getOrDefault(next, -1L)) {
          known.put(next, at);
          if (world.scenario.isPrivate() && !reader.isLeaf) {
            relays.add(next);
          }
        }
      }
    }
    return known.getOrDefault(log, -1L);
  }

  /** A return to a backup takes a node's cursors, and makes those in its log invalid. */
  private long lastExchange(Node one, Node other, long until) {
    long from = Math.max(one.history.restoredAt, other.history.restoredAt);
    return between(one, other).stream()
        .filter(
            it -> it.from() >= from && Math.min(until, it.until()) - it.from() >= EXCHANGE_NANOS)
        .mapToLong(it -> Math.min(until, it.until()) - EXCHANGE_NANOS)
        .max()
        .orElse(-1);
  }
}
