package dev.sorcha.peer.node.history;

import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Notices that this node was out of contact for longer than its peers keep transactions: stopped,
 * asleep, cut off, or unable to store anything. It assumes that peers keep transactions for as long
 * as this node does.
 *
 * <p>The core finds missed transactions in the logs of its neighbours. This is the fallback while
 * no peer serves its log: they speak only the original services, or have no link.
 *
 * <p>Any absence counts if the peer that ends it announces by single calls. It announces only a
 * limited number, and none from before its own start. If another peer ends the absence, it counts
 * when such a peer returns too and at once supplies a transaction that the others have not. Both
 * reports wait a moment, because a stream often follows the first calls.
 *
 * <p>Used only by the event loop.
 */
public final class AbsenceDetector implements InputObserver {

  /** Time between two saves of the last contact, and more than the time between two timers. */
  static final Duration INTERVAL = Duration.ofMinutes(1);

  /** A peer that connects within this time after an absence is taken to return from it. A guess. */
  private static final Duration RETURN_TIME = Duration.ofMinutes(5);

  /** A peer begins to announce its backlog within 10 s, and the first body may take a while. */
  private static final Duration BACKLOG_TIME = Duration.ofSeconds(30);

  /** The wait for a stream. A node that begins with single calls tries one within 10 s. */
  private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(15);

  /** The limit for remembered leaves, which is that for the members of a network. */
  private static final int MAX_LEAVES = 10_000;

  private final Supplier<Duration> retention;
  private final BooleanSupplier canStore;
  private final InstantSource wallClock;
  private final Consumer<Instant> save;
  private final Runnable report;
  private final Set<PeerId> reachable = new HashSet<>();

  /** The reachable peers that have returned without a link, with the time of their return. */
  private final Map<PeerId, Instant> unlinked = new HashMap<>();

  /** The peers among them that have supplied a backlog, and when. Their own log clears them. */
  private final Map<PeerId, Instant> suppliers = new HashMap<>();

  /** When such a peer ended an absence. The log of any peer clears it. */
  private Optional<Instant> endedByCallsAt = Optional.empty();

  /** The end of the last absence, unless that was reported. */
  private Instant returnedAt = Instant.MIN;

  /** The reachable peers that serve their log. */
  private final Set<PeerId> withLog = new HashSet<>();

  /** A leaf passes nothing on, so a link to one is no contact. */
  private final LinkedHashSet<PeerId> leaves = new LinkedHashSet<>();

  private Optional<Instant> lastContact;
  private Instant savedAt = Instant.EPOCH;
  private boolean wasStoring = true;

  /**
   * @param retention supplies the time in force, which a reload can change
   * @param lastContact the last time at which an earlier run had a peer
   * @param save stores the time of a contact; must not block
   * @param report is called when a long absence ends; must not block
   */
  public AbsenceDetector(
      Supplier<Duration> retention,
      BooleanSupplier canStore,
      InstantSource wallClock,
      Optional<Instant> lastContact,
      Consumer<Instant> save,
      Runnable report) {
    this.retention = retention;
    this.canStore = canStore;
    this.wallClock = wallClock;
    this.lastContact = lastContact;
    this.save = save;
    this.report = report;
  }

  @Override
  public void stepped(Input input, List<Effect> effects) {
    if (input instanceof Input.Vouched vouched && vouched.isLeaf()) {
      leaves.addLast(vouched.peer());
      if (leaves.size() > MAX_LEAVES) {
        leaves.removeFirst();
      }
    }
    if (input instanceof Input.FrameArrived(_, Frame.Hello hello, _)
        && !leaves.contains(hello.self().id())
        && !hello.isTooOld()
        && hello.self().capabilities().distribution()) {
      withLog.add(hello.self().id());
      suppliers.remove(hello.self().id());
      unlinked.remove(hello.self().id());
      endedByCallsAt = Optional.empty();
    }
    boolean isTick =
        input instanceof Input.TimerFired(var timer)
            && (timer instanceof Timer.ReconcileDue || timer instanceof Timer.LinksDue);
    if (isTick && isReportDue()) {
      reportAbsence();
    }
    if (isTick && !reachable.isEmpty()) {
      // After a sleep of the machine, the links look alive for a moment.
      Duration kept = retention.get();
      onContact(wasStoring && kept.compareTo(INTERVAL) < 0 ? INTERVAL : kept);
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(NodeEvent.PeerUp up) && !leaves.contains(up.peer())) {
        onPeerUp(up.peer(), !up.isLinked());
      } else if (effect instanceof Effect.Publish(NodeEvent.PeerDown down)) {
        reachable.remove(down.peer());
        withLog.remove(down.peer());
        unlinked.remove(down.peer());
      } else if (effect instanceof Effect.Publish(NodeEvent.MemberRemoved(var removal, _))
          && reachable.equals(Set.of(removal.peer()))) {
        // A removed node refuses streams. The absence goes on, and the next peer ends it.
        endedByCallsAt = Optional.empty();
      } else if (!unlinked.isEmpty()
          && effect instanceof Effect.Publish(NodeEvent.Learned learned)) {
        Instant upAt = unlinked.remove(learned.from());
        if (upAt != null && upAt.plus(BACKLOG_TIME).isAfter(wallClock.instant())) {
          suppliers.putIfAbsent(learned.from(), wallClock.instant());
        }
      }
    }
    if (input instanceof Input.FrameArrived(_, Frame.Hello _, _)) {
      // The link may have been refused.
      withLog.retainAll(reachable);
    } else if (reachable.isEmpty()
        && input instanceof Input.Answered(_, Response.Registered answer)
        && answer.isBanned()) {
      // The absence goes on, and the next peer ends it.
      endedByCallsAt = Optional.empty();
    }
  }

  private void onPeerUp(PeerId peer, boolean isUnlinked) {
    Instant now = wallClock.instant();
    if (reachable.isEmpty()) {
      returnedAt = lastContact.isPresent() ? now : Instant.MIN;
      if (isUnlinked && lastContact.isPresent() && canStore.getAsBoolean()) {
        endedByCallsAt = endedByCallsAt.or(() -> Optional.of(now));
      }
      onContact(retention.get());
    }
    if (isUnlinked && returnedAt.plus(RETURN_TIME).isAfter(now)) {
      unlinked.put(peer, now);
    }
    reachable.add(peer);
  }

  private boolean isReportDue() {
    Instant now = wallClock.instant();
    return Stream.concat(endedByCallsAt.stream(), suppliers.values().stream())
        .anyMatch(since -> Duration.between(since, now).abs().compareTo(STREAM_TIMEOUT) >= 0);
  }

  private void reportAbsence() {
    suppliers.clear();
    endedByCallsAt = Optional.empty();
    returnedAt = Instant.MIN;
    unlinked.clear();
    report.run();
  }

  private void onContact(Duration tolerated) {
    wasStoring = canStore.getAsBoolean();
    if (!wasStoring) {
      return;
    }
    Instant now = wallClock.instant();
    if (withLog.isEmpty()
        && lastContact.filter(last -> last.plus(tolerated).isBefore(now)).isPresent()) {
      reportAbsence();
    }
    lastContact = Optional.of(now);
    if (Duration.between(savedAt, now).abs().compareTo(INTERVAL) >= 0) {
      savedAt = now;
      save.accept(now);
    }
  }
}
