package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.Router.Route;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * All links, from hello to end, and the primary one of each peer.
 *
 * <p>Always true: a peer has at most one primary link, and its dialect is known. Until the dialect
 * of a link is known, this node sends only its hello there.
 *
 * <p>Two nodes that dial each other at the same time end with one link. The link dialled by the
 * node with the smaller ID stays, and the dialler of the other closes it. Rationale: both ends see
 * the same two links and must choose alike without a message. Closing is a half-close, so frames
 * already written still arrive. A link that either end is closing never prevents another one from
 * becoming primary.
 *
 * <p>If the dialler leaves a duplicate open for 10 s, this end closes it. Two processes may use one
 * key, and the goodbye informs the older one.
 *
 * <p>A peer may lose its link long before this end notices. It then dials again, and its first use
 * of the new link makes that one primary, regardless of who dialled. If the same end has dialled
 * both links, its hello does so at once.
 */
public final class Streams {

  /** Links per peer: two crossing dials from either end. A guess. */
  private static final int MAX_PER_PEER = 4;

  /**
   * Hellos after the first one that a link may carry at once, with one more per minute. A node that
   * finds its address during its start sends two or three. A guess.
   */
  private static final int HELLOS_AT_ONCE = 4;

  /** Links opened within this time may result from crossing dials. Twice the longest dial. */
  private static final Duration CROSSING = Duration.ofSeconds(10);

  private static final Route NONE = new Route.None();

  private LinkConfig config;
  private boolean offersHints;
  private final PeerId self;
  private final LeafLinks leaves;
  private final LinkedHashMap<LinkId, Link> links = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Link> primary = new LinkedHashMap<>();

  /** Number of links of each peer, so that a pass over the peer table searches no links. */
  private final LinkedHashMap<PeerId, Integer> counts = new LinkedHashMap<>();

  Streams(LinkConfig config, PeerId self, LeafLinks leaves) {
    this.leaves = leaves;
    this.config = config;
    this.self = self;
  }

  void onReconfigured(int maxInbound) {
    config = config.withMaxInbound(maxInbound);
  }

  /** A stream is open: sends a hello and waits for the peer's. */
  void onUp(Link link, PeerInfo selfInfo, Effects out) {
    links.put(link.id, link);
    counts.merge(link.peer, 1, Integer::sum);
    if (link.peer.equals(self)) {
      close(link, CloseReason.SELF, out);
      return;
    }
    if (openLinksTo(link.peer) > MAX_PER_PEER) {
      close(link, CloseReason.FULL, out);
      return;
    }
    boolean alone =
        links.values().stream()
            .noneMatch(other -> other != link && !other.closing && !isToLeaf(other));
    out.sendOn(
        link.id,
        Dialect.OURS,
        new Frame.Hello(selfInfo, config.agent(), Frame.Hello.PROTOCOL, alone, offersHints));
    out.schedule(config.helloTimeout(), new Timer.HelloExpired(link.id));
  }

  private long openLinksTo(PeerId peer) {
    return links.values().stream().filter(link -> link.peer.equals(peer) && !link.closing).count();
  }

  /**
   * Whether a hello is within the limit. Peers send another one when their address changes, and
   * each costs a check.
   */
  public boolean takesHello(LinkId id) {
    Link link = links.get(id);
    return link == null
        || link.dialect != Dialect.OURS
        || link.hellosHeard < HELLOS_AT_ONCE + minutesUp(link, link.heardAt);
  }

  /**
   * A hello arrived.
   *
   * @param alone whether the peer claims to have no other link
   */
  LinkOutcome onHello(LinkId id, boolean alone, Effects out) {
    Link link = links.get(id);
    if (link == null || link.closing) {
      return LinkOutcome.UNCHANGED;
    }
    if (link.dialect == Dialect.OURS) {
      link.hellosHeard++;
      return LinkOutcome.UNCHANGED;
    }
    // A slow hello may arrive after the peer was taken for a legacy one. It upgrades the link.
    boolean wasReady = link.isReady();
    link.dialect = Dialect.OURS;
    link.alone = alone;
    return wasReady ? LinkOutcome.UNCHANGED : ready(link, out);
  }

  /**
   * A frame other than a hello arrived.
   *
   * @param ours whether it is one of our frames or an original message
   */
  LinkOutcome onOtherFrame(LinkId id, boolean ours, Effects out) {
    Link link = links.get(id);
    if (link == null || link.closing || link.dialect == Dialect.OURS) {
      return LinkOutcome.UNCHANGED;
    }
    if (ours) {
      return LinkOutcome.VIOLATION;
    }
    return speaksLegacy(link, out);
  }

  /** The time-out for a hello has passed. */
  LinkOutcome onHelloExpired(LinkId id, Effects out) {
    Link link = links.get(id);
    return link == null || link.closing ? LinkOutcome.UNCHANGED : speaksLegacy(link, out);
  }

  private LinkOutcome speaksLegacy(Link link, Effects out) {
    if (link.dialect != Dialect.UNKNOWN) {
      return LinkOutcome.UNCHANGED;
    }
    link.dialect = Dialect.LEGACY;
    return ready(link, out);
  }

  private LinkOutcome ready(Link link, Effects out) {
    Link other = primary.get(link.peer);
    if (other == null || other.isGoing()) {
      if (link.direction == Direction.INBOUND && !hasRoom(link, out)) {
        return LinkOutcome.FULL;
      }
      primary.put(link.peer, link);
      if (other == null) {
        return LinkOutcome.UP;
      }
      // Frames written after this end had closed the link are lost, too.
      return other.closing || isNoCrossing(other, link) || isRedial(other, link)
          ? LinkOutcome.RENEWED
          : LinkOutcome.UNCHANGED;
    }
    // If the same end dialled twice, it has lost the older link or is about to.
    boolean newerStays =
        other.direction == link.direction
            ? !isAbandoned(link, other)
            : dialler(link).compareTo(dialler(other)) < 0;
    if (newerStays && isNoCrossing(other, link)) {
      return replace(other, link, out);
    }
    Link stays = newerStays ? link : other;
    Link goes = newerStays ? other : link;
    primary.put(link.peer, stays);
    if (goes.direction == Direction.OUTBOUND) {
      close(goes, CloseReason.DUPLICATE, out);
    }
    return isRedial(other, link) ? LinkOutcome.RENEWED : LinkOutcome.UNCHANGED;
  }

  /** Whether a link was cut before its hello, and the same end has opened a working one since. */
  private static boolean isAbandoned(Link silent, Link other) {
    return silent.dialect == Dialect.LEGACY
        && other.dialect == Dialect.OURS
        && !other.upSince.isBefore(silent.upSince);
  }

  /**
   * Whether one end has dialled both links. It may be the only one that has noticed a cut, and has
   * then forgotten its requests, so both ends begin anew.
   */
  private static boolean isRedial(Link older, Link newer) {
    return older.direction == newer.direction
        && older.dialect == Dialect.OURS
        && newer.dialect == Dialect.OURS;
  }

  /**
   * Whether the newer link did not result from crossing dials, which open at about the same time.
   * With legacy peers this cannot be told, so their links always count as crossing.
   */
  private static boolean isNoCrossing(Link older, Link newer) {
    return newer.dialect == Dialect.OURS && !newer.upSince.isBefore(older.upSince.plus(CROSSING));
  }

  private LinkOutcome replace(Link lost, Link anew, Effects out) {
    primary.put(anew.peer, anew);
    if (!lost.closing) {
      close(lost, CloseReason.DUPLICATE, out);
    }
    return LinkOutcome.RENEWED;
  }

  /** The peer uses this link for more than hello and goodbye. */
  public LinkOutcome onUsed(LinkId id, Effects out) {
    Link link = links.get(id);
    if (link == null || !link.isReady()) {
      return LinkOutcome.UNCHANGED;
    }
    Link other = primary.get(link.peer);
    return other != null && other != link && isNoCrossing(other, link)
        ? replace(other, link, out)
        : LinkOutcome.UNCHANGED;
  }

  /** Whether there is a slot for an inbound link, if necessary by closing another one. */
  private boolean hasRoom(Link newcomer, Effects out) {
    List<Link> inbound =
        primary.values().stream()
            .filter(link -> link.direction == Direction.INBOUND && !link.closing)
            .filter(
                link -> !link.peer.equals(newcomer.peer) && isToLeaf(link) == isToLeaf(newcomer))
            .toList();
    if (isToLeaf(newcomer)) {
      return inbound.size() < leaves.max();
    }
    if (inbound.size() < config.maxInbound()) {
      return true;
    }
    Optional<Link> goes = newcomer.alone ? Eviction.victim(inbound, newcomer) : Optional.empty();
    goes.ifPresent(link -> close(link, CloseReason.FULL, out));
    return goes.isPresent();
  }

  boolean isToLeaf(Link link) {
    return leaves.isLeaf().test(link.peer);
  }

  private PeerId dialler(Link link) {
    return link.direction == Direction.OUTBOUND ? self : link.peer;
  }

  /** Sends another hello with a new address, within the limit of the other end. */
  public void sayHelloAgain(LinkId id, PeerInfo selfInfo, Instant now, Effects out) {
    Link link = links.get(id);
    if (link != null
        && link.dialect == Dialect.OURS
        && !link.closing
        && link.hellosSaid < HELLOS_AT_ONCE + minutesUp(link, now)) {
      link.hellosSaid++;
      out.sendOn(
          id,
          Dialect.OURS,
          new Frame.Hello(selfInfo, config.agent(), Frame.Hello.PROTOCOL, false, offersHints));
    }
  }

  private static long minutesUp(Link link, Instant now) {
    return Duration.between(link.upSince, now).toMinutes();
  }

  /** A link ended. Another one to the same peer becomes primary. */
  LinkOutcome onDown(LinkId id) {
    Link gone = links.remove(id);
    if (gone == null) {
      return LinkOutcome.UNCHANGED;
    }
    counts.computeIfPresent(gone.peer, (_, count) -> count == 1 ? null : count - 1);
    if (primary.get(gone.peer) != gone) {
      return LinkOutcome.UNCHANGED;
    }
    primary.remove(gone.peer);
    for (Link link : links.values()) {
      if (link.peer.equals(gone.peer) && link.isReady()) {
        primary.put(link.peer, link);
        // The peer has reconnected, but has not used the new link yet.
        return isNoCrossing(gone, link) ? LinkOutcome.RENEWED : LinkOutcome.UNCHANGED;
      }
    }
    return LinkOutcome.DOWN;
  }

  /**
   * Closes duplicates that their dialler leaves open. Such a dialler does not know of the other
   * link, because a second process uses its key. The goodbye informs it.
   */
  public void closeSpares(Instant now, Effects out) {
    for (Link link : List.copyOf(links.values())) {
      Link stays = primary.get(link.peer);
      boolean isSpare = stays != null && stays != link && link.dialect == Dialect.OURS;
      if (isSpare && !link.isGoing() && !now.isBefore(link.upSince.plus(CROSSING))) {
        close(link, CloseReason.DUPLICATE, out);
      }
    }
  }

  /** Whether there is another link to the same peer that neither end is closing. */
  boolean hasAnother(LinkId id) {
    Link one = links.get(id);
    return one == null
        || one.closing
        || links.values().stream()
            .anyMatch(link -> link != one && link.peer.equals(one.peer) && !link.isGoing());
  }

  /** Closes a link, with a goodbye if the peer understands it. */
  public void close(LinkId id, CloseReason reason, Effects out) {
    Link link = links.get(id);
    if (link != null && !link.closing) {
      close(link, reason, out);
    }
  }

  /** Closes a link whose hello is too old. The goodbye makes the peer pause before it redials. */
  public void refuse(LinkId id, Effects out) {
    Link link = links.get(id);
    if (link != null) {
      link.isRefused = true;
      close(id, CloseReason.PROTOCOL, out);
    }
  }

  public boolean isRefused(LinkId id) {
    Link link = links.get(id);
    return link != null && link.isRefused;
  }

  /** Closes all links to a peer. Returns whether there was a primary one. */
  boolean cutOff(PeerId peer, CloseReason reason, Effects out) {
    List.copyOf(links.values()).stream()
        .filter(link -> link.peer.equals(peer) && !link.closing)
        .forEach(link -> close(link, reason, out));
    return primary.remove(peer) != null;
  }

  /** Closes all links. */
  public void closeAll(CloseReason reason, Effects out) {
    List.copyOf(links.values()).stream()
        .filter(link -> !link.closing)
        .forEach(link -> close(link, reason, out));
  }

  private void close(Link link, CloseReason reason, Effects out) {
    link.closing = true;
    // A ban closes a link before the peer's hello. Without the reason, it would blame the line.
    if (link.dialect == Dialect.OURS
        || link.isRefused
        || (link.dialect == Dialect.UNKNOWN && reason == CloseReason.BANNED)) {
      out.sendOn(link.id, Dialect.OURS, new Frame.Goodbye(reason));
    }
    out.close(link.id, reason);
  }

  // Queries.

  /** The peer announced that it closes this link. */
  public void onGoodbye(LinkId id) {
    find(id).ifPresent(link -> link.heardGoodbye = true);
  }

  /** A link that this node has dialled to the same peer, and whose hello has yet to arrive. */
  public Optional<LinkId> ungreetedBeside(LinkId id) {
    return peerOf(id)
        .flatMap(peer ->
            links.values().stream()
                .filter(link -> link.peer.equals(peer) && link.direction == Direction.OUTBOUND)
                .filter(link -> link.dialect == Dialect.UNKNOWN && !link.isGoing())
                .map(link -> link.id)
                .findFirst());
  }

  /** The peer at the other end of a link. */
  public Optional<PeerId> peerOf(LinkId id) {
    return find(id).map(link -> link.peer);
  }

  /** The IP address of the other end, as the socket shows it. */
  public String hostOf(LinkId id) {
    return find(id).map(link -> link.host).orElse("");
  }

  /**
   * The IP address of a peer, as the socket of its link shows it; empty for a peer without a
   * stream.
   */
  public String hostOf(PeerId peer) {
    return anyTo(peer).map(link -> link.host).orElse("");
  }

  /** The address that was dialled for this link. */
  public Optional<PeerAddress> dialledOf(LinkId id) {
    return find(id).flatMap(link -> link.dialled);
  }

  Optional<Link> find(LinkId id) {
    return Optional.ofNullable(links.get(id));
  }

  Optional<Link> primary(PeerId peer) {
    return Optional.ofNullable(primary.get(peer));
  }

  /** The primary link to this peer, or one without a hello. */
  Optional<Link> anyTo(PeerId peer) {
    return primary(peer)
        .or(() -> links.values().stream().filter(link -> link.peer.equals(peer)).findFirst());
  }

  /** Peers with a primary link, in the order in which they linked. */
  Collection<PeerId> peers() {
    return primary.keySet();
  }

  /** The primary links that carry our frames. */
  Collection<Link> ours() {
    return primary.values().stream()
        .filter(link -> link.dialect == Dialect.OURS && !link.closing)
        .toList();
  }

  /** Whether this link carries our frames. */
  public boolean speaksOurs(LinkId id) {
    Link link = links.get(id);
    return link != null && link.dialect == Dialect.OURS;
  }

  /** Whether the primary link to this peer carries our frames. */
  public boolean speaksOurs(PeerId peer) {
    Link link = primary.get(peer);
    return link != null && link.dialect == Dialect.OURS;
  }

  /** Notes whether a hello says that its sender sends hints. */
  public void setSendsHints(LinkId id, boolean sendsHints) {
    find(id).ifPresent(link -> link.sendsHints = sendsHints);
  }

  /** Sets whether this node's hellos say that it sends hints. */
  public void setOffersHints(boolean offers) {
    offersHints = offers;
  }

  /** Whether the peer of a primary link sends hints of its priority topics. */
  public boolean sendsHints(PeerId peer) {
    Link link = primary.get(peer);
    return link != null && link.sendsHints;
  }

  /**
   * Sends this node's condition wherever it is news. Only a leaf gets a first report that all is
   * well, because it ranks a hub without a report as cut off.
   */
  public void report(NodeCondition own, Effects out) {
    for (Link link : ours()) {
      boolean isToLeaf = isToLeaf(link);
      NodeCondition told = isToLeaf ? own : own.storageOnly();
      boolean isKnown = link.conditionSaid.map(told::equals).orElse(!isToLeaf && told.isCurrent());
      if (!isKnown) {
        link.conditionSaid = Optional.of(told);
        out.sendOn(link.id, Dialect.OURS, new Frame.Condition(told));
      }
    }
  }

  /** A recovery also holds on the peer's other links, because a half-open one never hears of it. */
  public void onCondition(LinkId id, NodeCondition condition) {
    Link reporting = links.get(id);
    if (reporting == null) {
      return;
    }
    reporting.conditionHeard = Optional.of(condition);
    if (!condition.cannotStore() && counts.getOrDefault(reporting.peer, 0) > 1) {
      links.values().stream()
          .filter(it -> it.peer.equals(reporting.peer))
          .filter(it -> it.conditionHeard.filter(NodeCondition::cannotStore).isPresent())
          .forEach(it -> it.conditionHeard = Optional.of(condition));
    }
  }

  /** What a peer has last reported on its primary link. */
  public Optional<NodeCondition> conditionOf(PeerId peer) {
    Link link = primary.get(peer);
    return link == null ? Optional.empty() : link.conditionHeard;
  }

  /** Whether a peer has a primary link. */
  public boolean isLinked(PeerId peer) {
    return primary.containsKey(peer);
  }

  /** Whether there is a link to this peer, ready or not. */
  boolean isEngaged(PeerId peer) {
    return primary.containsKey(peer) || (counts.containsKey(peer) && openLinksTo(peer) > 0);
  }

  /** Whether there is a link for which this node dialled the address. */
  boolean isEngaged(PeerAddress address) {
    return links.values().stream()
        .anyMatch(link -> !link.closing && link.dialled.equals(Optional.of(address)));
  }

  /** Addresses that this node dialled for its open links. */
  List<PeerAddress> dialled() {
    return links.values().stream()
        .filter(link -> !link.closing)
        .flatMap(link -> link.dialled.stream())
        .toList();
  }

  /** Peers of the oldest links that this node dialled, at most {@code max}. */
  public List<PeerId> oldestDialled(int max) {
    return primary.values().stream()
        .filter(link -> link.direction == Direction.OUTBOUND && link.isReady())
        .sorted((a, b) -> a.upSince.compareTo(b.upSince))
        .limit(max)
        .map(link -> link.peer)
        .toList();
  }

  /** The primary link to a peer. */
  Route route(PeerId peer) {
    Link link = primary.get(peer);
    return link == null ? NONE : new Route.Stream(link.id, link.dialect);
  }
}
