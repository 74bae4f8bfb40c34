package dev.sorcha.peer.core.tunnel;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Knows which linked members relay tunnels, and which further members are linked to them.
 *
 * <p>Each member names a few of its own links to each linked member, and again only if they change.
 * It chooses the IDs nearest to the receiver's. The list therefore stays short and steady in a
 * large network, and the work of confirming copies is spread over all members.
 */
public final class Relays {

  /** A member that has left all lists, or fails, still counts this long, as a lost peer does. */
  static final Duration GRACE = Duration.ofMinutes(1);

  /** A member whose calls have failed for {@link #GRACE} is then left alone this long. A guess. */
  static final Duration PAUSE = Duration.ofMinutes(5);

  /** The limit for the relays that one tunnel tries. */
  private static final int MAX_PATHS = 8;

  /** The limit for remembered members, which is that of the lists of 128 links. */
  private static final int MAX_MEMBERS = 512;

  /**
   * A member with a link that understands our frames.
   *
   * @param isFull whether it may pass transactions on
   */
  public record Neighbour(PeerId id, LinkId link, boolean isFull, boolean isLeaf) {}

  private record Told(LinkId link, List<PeerId> members) {}

  private record Position(PeerId id, long bits) {}

  /** A member that a relay has named. */
  private static final class Named {
    boolean isListed;

    /** Whether it was a neighbour after its last call. The peer table then judges its loss. */
    boolean wasNeighbour;

    Instant unlistedAt = Instant.MIN;
    Optional<Instant> failingSince = Optional.empty();
    Instant pausedUntil = Instant.MIN;
  }

  private final PeerId self;
  private final LinkedHashMap<PeerId, Neighbour> neighbours = new LinkedHashMap<>();

  /** The last list of each neighbour. */
  private final LinkedHashMap<PeerId, List<PeerId>> lists = new LinkedHashMap<>();

  private final LinkedHashMap<PeerId, Told> told = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Named> named = new LinkedHashMap<>();

  /** The neighbours from which the lists in {@link #told} were chosen. */
  private List<PeerId> relaying = List.of();

  private List<PeerId> live = List.of();
  private List<PeerId> callable = List.of();

  public Relays(PeerId self) {
    this.self = self;
  }

  /** A member may have restarted, so it gets its list again. */
  public void onHello(PeerId peer) {
    told.remove(peer);
  }

  /** Takes the list of a linked member. It is in force after the next {@link #update}. */
  public void onLinked(PeerId from, List<PeerId> members) {
    lists.put(from, members);
  }

  /** Applies the present links and lists, and sends the lists that have changed. */
  public void update(
      List<Neighbour> linked, Predicate<PeerId> isExcluded, Instant now, Effects out) {
    neighbours.clear();
    linked.forEach(neighbour -> neighbours.put(neighbour.id(), neighbour));
    lists.keySet().retainAll(neighbours.keySet());
    told.keySet().retainAll(neighbours.keySet());
    List<PeerId> full = lists.keySet().stream().filter(this::isFull).toList();
    boolean isSame = full.equals(relaying);
    relaying = full;
    List<Position> positions = full.stream().map(id -> new Position(id, bitsOf(id))).toList();
    for (Neighbour to : linked) {
      Told last = told.get(to.id());
      // Most updates come from a neighbour's list, which changes none of this node's own.
      if (isSame && last != null && last.link().equals(to.link())) {
        continue;
      }
      Told next = new Told(to.link(), nearest(positions, to.id()));
      if (!next.equals(told.put(to.id(), next))) {
        out.sendOn(to.link(), Dialect.OURS, new Frame.Linked(next.members()));
      }
    }
    // Transactions do not pass a read-only relay, so its members would never get a copy.
    LinkedHashSet<PeerId> listed = new LinkedHashSet<>();
    full.forEach(relay -> listed.addAll(lists.getOrDefault(relay, List.of())));
    listed.remove(self);
    updateNamed(listed, isExcluded, now);
  }

  private void updateNamed(Set<PeerId> listed, Predicate<PeerId> isExcluded, Instant now) {
    for (PeerId id : listed) {
      if (named.size() < MAX_MEMBERS) {
        named.computeIfAbsent(id, _ -> new Named());
      }
    }
    named.forEach((id, member) -> {
      if (member.isListed && !listed.contains(id)) {
        member.unlistedAt = now;
      }
      member.isListed = listed.contains(id);
      member.wasNeighbour |= neighbours.containsKey(id);
    });
    named.keySet().removeIf(isExcluded);
    named
        .values()
        .removeIf(
            it -> !it.isListed && (it.wasNeighbour || !now.isBefore(it.unlistedAt.plus(GRACE))));
    live = select(member -> !now.isBefore(member.pausedUntil));
    callable = select(member -> !now.isBefore(member.pausedUntil) && member.isListed);
  }

  /** A neighbour is left out, because it confirms its copies on its link. */
  private List<PeerId> select(Predicate<Named> which) {
    return named.entrySet().stream()
        .filter(entry -> which.test(entry.getValue()) && !neighbours.containsKey(entry.getKey()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isFull(PeerId peer) {
    Neighbour neighbour = neighbours.get(peer);
    return neighbour != null && neighbour.isFull();
  }

  private static List<PeerId> nearest(List<Position> members, PeerId to) {
    long origin = bitsOf(to);
    return members.stream()
        .sorted((one, other) -> Long.compareUnsigned(one.bits() ^ origin, other.bits() ^ origin))
        .map(Position::id)
        .filter(id -> !id.equals(to))
        .limit(Frame.Linked.MAX_MEMBERS)
        .toList();
  }

  /** Returns the last 64 bits of an ID, which is a hash. */
  private static long bitsOf(PeerId peer) {
    return Long.parseUnsignedLong(peer.hex(), 48, 64, 16);
  }

  /** Notes the outcome of a call. It is in force after the next {@link #update}. */
  public void onCalled(PeerId id, boolean hasAnswered, Instant now) {
    Named member = named.get(id);
    if (member == null) {
      return;
    }
    member.wasNeighbour &= !hasAnswered;
    Instant since = member.failingSince.orElse(now);
    boolean givesUp = !hasAnswered && !now.isBefore(since.plus(GRACE));
    member.failingSince = hasAnswered || givesUp ? Optional.empty() : Optional.of(since);
    if (hasAnswered || givesUp) {
      member.pausedUntil = givesUp ? now.plus(PAUSE) : Instant.MIN;
    }
  }

  /** Returns the full members without a link to this node that count for custody. */
  public List<PeerId> live() {
    return live;
  }

  /** Returns those of them that a relay reaches at present. */
  public List<PeerId> callable() {
    return callable;
  }

  /** Whether time alone will change {@link #live}. */
  public boolean isWaiting(Instant now) {
    for (Named member : named.values()) {
      if (!member.isListed || now.isBefore(member.pausedUntil)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the link to a member that takes tunnels. */
  Optional<LinkId> linkTo(PeerId member) {
    return Optional.ofNullable(neighbours.get(member))
        .filter(_ -> lists.containsKey(member))
        .map(Neighbour::link);
  }

  /** Returns the links that may lead to a member, the most promising first. */
  List<LinkId> pathsTo(PeerId member) {
    return lists.entrySet().stream()
        .sorted(
            Comparator.comparingInt(list ->
                list.getKey().equals(member) ? 0 : list.getValue().contains(member) ? 1 : 2))
        .flatMap(list -> linkTo(list.getKey()).stream())
        .limit(MAX_PATHS)
        .toList();
  }

  boolean isOpen(LinkId link) {
    return neighbours.values().stream().anyMatch(neighbour -> neighbour.link().equals(link));
  }

  boolean isToLeaf(LinkId link) {
    return neighbours.values().stream().anyMatch(it -> it.isLeaf() && it.link().equals(link));
  }
}
