package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.loop.ClockSteps;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.carrier.ProxyErrors;
import dev.sorcha.peer.net.peerport.link.ClockOffset;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Remembers what findings need and the node's status lacks: the versions of linked peers, keys that
 * did not match, and ignored announcements. The event loop writes, and another thread reads.
 */
public final class PeerObservations {

  /** A failure is reported for this time. */
  private static final Duration FAILURE_RETENTION = Duration.ofMinutes(10);

  /** Failures are remembered for at most this many addresses and peers. */
  private static final int MAX_FAILURE_ENTRIES = 200;

  /** The limit of peers that are expected at one address. Two are already a mistake. */
  private static final int MAX_PEERS = 8;

  /**
   * Time after which failing handshakes are reported: a peer that is stopping breaks them off
   * briefly, a device on the route always.
   */
  private static final Duration MIN_HANDSHAKE_FAILURE_TIME = Duration.ofMinutes(1);

  private static final int WINDOW_SECONDS = 60;

  /** Versions are remembered for at most this many links, which no node reaches. */
  private static final int MAX_AGENTS = 4_096;

  private final String ownAgent;
  private final boolean closed;
  private final InstantSource clock;
  private final ClockSteps steps;
  private final Map<LinkId, String> agents = new LinkedHashMap<>();

  /** Mismatched keys by address or peer ID, the latest last. */
  private final LinkedHashMap<String, FailureStreak> refusals = new LinkedHashMap<>();

  /** Failed handshakes by address or peer ID, the latest last. */
  private final LinkedHashMap<String, FailureStreak> handshakes = new LinkedHashMap<>();

  /** Failures of the proxy since the last successful dial, by address, the latest last. */
  private final LinkedHashMap<String, Failure> proxyFailures = new LinkedHashMap<>();

  private final RecentRefusals membership = new RecentRefusals();
  private final int[] ignoredPerSecond = new int[WINDOW_SECONDS];
  private long latestSecond;
  private Optional<Facts.Oversized> oversized = Optional.empty();
  private String address = "";
  private String failedDial = "";
  private Optional<Facts.AddressChange> addressChange = Optional.empty();

  /**
   * Consecutive failures of one kind.
   *
   * @param peers peers that were expected there
   */
  private record FailureStreak(Instant first, Instant last, Set<PeerId> peers, String detail) {

    boolean isPersistent() {
      return !first.plus(MIN_HANDSHAKE_FAILURE_TIME).isAfter(last);
    }
  }

  /**
   * @param ownAgent product and version that this node sends in its hello
   * @param closed whether the node accepts only members, so that one may take another's address
   */
  public PeerObservations(
      String ownAgent, boolean closed, InstantSource clock, InstantSource wallClock) {
    this.steps = new ClockSteps(clock, wallClock);
    this.closed = closed;
    this.ownAgent = ownAgent;
    this.clock = clock;
  }

  /** Observes a step of the core, on the loop's thread. */
  public void stepped(Input input, List<Effect> effects) {
    if (input instanceof Input.FrameArrived(var link, Frame.Hello hello, _)) {
      onHello(link, hello);
    } else if (input instanceof Input.LinkDown(var link, var reason)) {
      onLinkDown(link);
    } else if (input instanceof Input.LinkUp up) {
      up.dialled().ifPresent(this::clearAddress);
      clearPeer(up.peer());
    } else if (input instanceof Input.DialAnswered answered) {
      clearAddress(answered.address());
      clearPeer(answered.peer());
    } else if (input instanceof Input.Answered answered) {
      clearPeer(answered.from());
      acceptedBy(answered.from());
    } else if (input instanceof Input.RemovalAsked asked) {
      clearPeer(asked.peer());
    } else if (input instanceof Input.BanAsked asked) {
      clearPeer(asked.peer());
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(var event)) {
        onEvent(input, event);
      }
    }
  }

  private synchronized void onHello(LinkId link, Frame.Hello hello) {
    PeerId peer = hello.self().id();
    membership.onAccepted(peer);
    if (hello.isTooOld()) {
      membership.onTooOld(new Facts.OldPeer(peer, hello.agent(), clock.instant()));
      return;
    }
    membership.onVersionAccepted(peer);
    if (agents.size() < MAX_AGENTS) {
      agents.put(link, hello.agent());
    }
  }

  private synchronized void onLinkDown(LinkId link) {
    agents.remove(link);
  }

  private void onEvent(Input input, NodeEvent event) {
    switch (event) {
      case NodeEvent.DialFailed(var at, var failure) -> {
        failed(input, at.toString(), Optional.empty(), failure);
        onDialFailed(at, failure);
      }
      case NodeEvent.CheckFailed(var peer, var failures, var failure) ->
          failed(
              input,
              // A dial fails once, also for the peers that were expected at its address.
              input instanceof Input.DialFailed dial ? dial.address().toString() : peer.hex(),
              Optional.of(peer),
              failure);
      case NodeEvent.AddressChanged(var known, var source) -> onAddressChanged(known);
      case NodeEvent.Excluded excluded -> excluded(excluded);
      case NodeEvent.MemberRemoved(var removal, var self) -> {
        if (self) {
          removed(removal);
        }
      }
      case NodeEvent.AnnouncementIgnored ignored -> countIgnored();
      case NodeEvent.TransactionTooLarge tooLarge -> onOversized(tooLarge);
      case NodeEvent.Offended offended -> countIgnored();
      default -> {}
    }
  }

  private synchronized void acceptedBy(PeerId peer) {
    membership.onAccepted(peer);
  }

  /** The certificates that this node has refused for their dates since its clock was last set. */
  synchronized List<NodeEvent.Excluded> refusedForDates() {
    steps.poll().ifPresent(_ -> membership.onClockStepped());
    return membership.refusedForDates();
  }

  private synchronized void excluded(NodeEvent.Excluded event) {
    steps.poll().ifPresent(_ -> membership.onClockStepped());
    membership.onExcluded(event, clock.instant());
  }

  private synchronized void onOversized(NodeEvent.TransactionTooLarge event) {
    oversized = Optional.of(new Facts.Oversized(clock.instant(), event));
  }

  private synchronized void removed(Removal removal) {
    membership.onRemoved(removal);
  }

  private synchronized void failed(
      Input input, String who, Optional<PeerId> expected, Failure failure) {
    // Another machine of the same name has another key, and so has a member's replacement.
    boolean ordinary = closed || (input instanceof Input.DialFailed dial && dial.shared());
    if (failure.kind() == Failure.Kind.IDENTITY && !ordinary) {
      record(refusals, who, expected, failure);
    }
    if (failure.kind() == Failure.Kind.TLS) {
      record(handshakes, who, expected, failure);
    } else {
      handshakes.remove(who);
    }
  }

  private synchronized void onDialFailed(PeerAddress at, Failure failure) {
    failedDial = at + ", " + failure;
    if (failure.kind() != Failure.Kind.PROXY && !ProxyErrors.isAboutAuthentication(failure)) {
      proxyFailures.remove(at.toString());
      return;
    }
    proxyFailures.putLast(at.toString(), failure);
    if (proxyFailures.size() > MAX_FAILURE_ENTRIES) {
      proxyFailures.pollFirstEntry();
    }
  }

  private void record(
      SequencedMap<String, FailureStreak> streaks,
      String who,
      Optional<PeerId> expected,
      Failure failure) {
    Instant now = clock.instant();
    FailureStreak before = streaks.get(who);
    if (before == null && streaks.size() == MAX_FAILURE_ENTRIES) {
      return;
    }
    Set<PeerId> peers = new LinkedHashSet<>(before == null ? Set.of() : before.peers());
    if (peers.size() < MAX_PEERS) {
      expected.ifPresent(peers::add);
    }
    streaks.putLast(
        who,
        new FailureStreak(before == null ? now : before.first(), now, peers, who + ", " + failure));
  }

  /** A peer answered at this address with an accepted key. */
  private synchronized void clearAddress(PeerAddress at) {
    refusals.remove(at.toString());
    handshakes.remove(at.toString());
    proxyFailures.clear();
    failedDial = "";
  }

  /** A peer proved its key somewhere, or an operator removed it. */
  private synchronized void clearPeer(PeerId peer) {
    refusals.values().removeIf(streak -> streak.peers().contains(peer));
    handshakes.values().removeIf(streak -> streak.peers().contains(peer));
  }

  /** Records a change of the own address; the first one is no change. */
  private synchronized void onAddressChanged(String known) {
    if (!address.isEmpty() && !known.isEmpty() && !known.equals(address)) {
      addressChange = Optional.of(new Facts.AddressChange(clock.instant(), known));
    }
    address = known.isEmpty() ? address : known;
  }

  private synchronized void countIgnored() {
    long second = advanceWindow();
    ignoredPerSecond[(int) (second % WINDOW_SECONDS)]++;
  }

  /** Clears expired seconds. */
  private long advanceWindow() {
    long second = clock.instant().getEpochSecond();
    long from = Math.max(latestSecond + 1, second - WINDOW_SECONDS + 1);
    for (long over = from; over <= second; over++) {
      ignoredPerSecond[(int) (over % WINDOW_SECONDS)] = 0;
    }
    latestSecond = Math.max(latestSecond, second);
    return latestSecond;
  }

  /** Returns the current facts, including the clock offset to peers. */
  synchronized Facts.Sightings facts(ClockOffset offset) {
    advanceWindow();
    int recent = 0;
    for (int count : ignoredPerSecond) {
      recent += count;
    }
    Instant since = clock.instant().minus(FAILURE_RETENTION);
    refusals.values().removeIf(refused -> refused.last().isBefore(since));
    handshakes.values().removeIf(failed -> failed.last().isBefore(since));
    List<FailureStreak> persistent =
        handshakes.values().stream().filter(FailureStreak::isPersistent).toList();
    RecentRefusals.Summary members = membership.summary(clock.instant());
    TreeMap<String, Integer> versions = new TreeMap<>();
    agents.values().forEach(agent -> versions.merge(agent, 1, Integer::sum));
    return new Facts.Sightings(
        ownAgent,
        versions,
        offset.ahead(),
        offset.peers(),
        addressChange,
        refusals.size(),
        refusals.isEmpty() ? "" : refusals.lastEntry().getValue().detail(),
        persistent.size(),
        persistent.isEmpty() ? "" : persistent.getLast().detail(),
        members.removed(),
        members.otherNetwork(),
        members.refusedBy(),
        members.refusal(),
        recent,
        oversized,
        proxyFailures.isEmpty() ? "" : proxyFailures.lastEntry().getValue().detail(),
        failedDial,
        membership.tooOld(clock.instant()));
  }
}
