package dev.sorcha.peer.core.members;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Which keys belong to one member, and which of them are removed. Instances are immutable.
 *
 * <p>An admission connects a key to its member and to the key that it replaces, and a replacement
 * connects a key to its successor. Connected keys form a group, and a removal of any of them covers
 * the whole group. More statements can only merge groups, so a removed key stays removed.
 */
final class Lineage {

  private static final BinaryOperator<Removal> EARLIEST =
      BinaryOperator.minBy(Comparator.comparing(Removal::at).thenComparing(Removal::signed));

  /** Every connected or removed key, with the group that all of its keys share. */
  private final Map<PeerId, Group> groups = new LinkedHashMap<>();

  /** The removal or replacement that names each key itself. */
  private final Map<PeerId, Removal> named = new LinkedHashMap<>();

  /** The key that each later key has replaced. */
  private final Map<PeerId, PeerId> predecessors = new LinkedHashMap<>();

  /** The first key of each admitted key's member. */
  private final Map<PeerId, PeerId> firstKeys = new LinkedHashMap<>();

  private static final class Group {
    final TreeSet<PeerId> keys = new TreeSet<>();
    Optional<Removal> removal = Optional.empty();
  }

  Lineage(List<Statement> statements) {
    List<Removal> removals = new ArrayList<>();
    for (Statement statement : statements) {
      if (statement.claim() instanceof Claim.Admission admission) {
        connect(admission.key(), admission.member());
        firstKeys.putIfAbsent(admission.key(), admission.member());
        admission.replaces().ifPresent(previous -> succeed(previous, admission.key()));
      } else if (statement.claim() instanceof Claim.Removed(var removal)) {
        named.merge(removal.peer(), removal, EARLIEST);
        removal
            .successor()
            .ifPresentOrElse(next -> succeed(removal.peer(), next), () -> removals.add(removal));
      }
    }
    for (Removal removal : removals) {
      Group group = groupOf(removal.peer());
      group.removal = Optional.of(EARLIEST.apply(group.removal.orElse(removal), removal));
    }
  }

  private void succeed(PeerId previous, PeerId next) {
    predecessors.putIfAbsent(next, previous);
    connect(previous, next);
  }

  /**
   * How many keys this one has succeeded, or else a lower bound. A certificate names the member but
   * not the replaced key, and can arrive before the statements. A valid key whose descent is
   * unknown is at least as new as those that are known to descend from the first one.
   */
  int generationOf(PeerId key) {
    SequencedSet<PeerId> chain = chainOf(key);
    PeerId first = firstKeys.getOrDefault(chain.getLast(), chain.getLast());
    if (chain.contains(first) || named.containsKey(key)) {
      return chain.size() - 1;
    }
    int known =
        keysOf(key).stream()
            .map(this::chainOf)
            .filter(it -> it.contains(first))
            .mapToInt(it -> it.size() - 1)
            .max()
            .orElse(0);
    return known + chain.size() - 1;
  }

  /** A key and its known predecessors, the newest first. */
  private SequencedSet<PeerId> chainOf(PeerId key) {
    SequencedSet<PeerId> chain = new LinkedHashSet<>();
    PeerId earlier = key;
    while (earlier != null && chain.add(earlier)) {
      earlier = predecessors.get(earlier);
    }
    return chain;
  }

  private Group groupOf(PeerId key) {
    return groups.computeIfAbsent(
        key,
        _ -> {
          Group group = new Group();
          group.keys.add(key);
          return group;
        });
  }

  private void connect(PeerId one, PeerId other) {
    if (one.equals(other)) {
      return;
    }
    Group first = groupOf(one);
    Group second = groupOf(other);
    if (!first.keys.contains(other)) {
      boolean firstIsLarger = first.keys.size() >= second.keys.size();
      Group larger = firstIsLarger ? first : second;
      Group smaller = firstIsLarger ? second : first;
      larger.keys.addAll(smaller.keys);
      smaller.keys.forEach(key -> groups.put(key, larger));
    }
  }

  /** All keys of this key's member, in order. */
  List<PeerId> keysOf(PeerId key) {
    Group group = groups.get(key);
    return group == null ? List.of(key) : List.copyOf(group.keys);
  }

  /** One key that stands for all keys of this key's member. */
  PeerId representative(PeerId key) {
    Group group = groups.get(key);
    return group == null ? key : group.keys.first();
  }

  /** The removal of this key's member. */
  Optional<Removal> memberRemovalOf(PeerId key) {
    Group group = groups.get(key);
    return group == null ? Optional.empty() : group.removal;
  }

  /** The removal or replacement that names this key itself. */
  Optional<Removal> naming(PeerId key) {
    return Optional.ofNullable(named.get(key));
  }

  /** The removal of this key's member, or else the replacement of this key. */
  Optional<Removal> removalOf(PeerId key) {
    return memberRemovalOf(key).or(() -> naming(key));
  }

  /** The keys of removed members that no removal names. */
  List<PeerId> coveredKeys() {
    return groups.keySet().stream()
        .filter(key -> !named.containsKey(key) && memberRemovalOf(key).isPresent())
        .toList();
  }

  /** One removal or replacement for each key that has any, the oldest first. */
  List<Removal> removals() {
    return named.values().stream()
        .sorted(Comparator.comparing(Removal::at).thenComparing(Removal::peer))
        .toList();
  }
}
