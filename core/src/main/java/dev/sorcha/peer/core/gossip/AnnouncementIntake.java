package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.fallback.Refetches;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Handles announcements from peers. A wanted transaction goes to {@link Pulls}, or to the machine
 * that fetches large ones.
 *
 * <p>A peer may want custody of a transaction that is already seen. It gets its acknowledgement
 * only if the store still has the bytes. Otherwise they are fetched again, but not delivered again.
 *
 * <p>An announcement refused at a bound is not lost: both sides reconcile later ({@link
 * Neighbours#takeOverflowed}).
 */
public final class AnnouncementIntake {

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final GossipConfig config;
  private final Neighbours neighbours;
  private final Holdings holdings;
  private final StoredAcks acks;
  private final StoreChecks checks;
  private final Credits credits;
  private final Pulls pulls;
  private final Refetches refetches;
  private final Announcer announcer;
  private Predicate<PeerId> hasLog = _ -> false;
  private Predicate<PeerId> canWait = _ -> false;
  private boolean canStore = true;
  private boolean sweepArmed;

  /** Announced large transactions that {@link #takeLarge} has not taken. */
  private final List<LargeAnnouncement> large = new ArrayList<>();

  /** The same for seen ones whose bytes are gone. */
  private final List<LargeAnnouncement> largeAgain = new ArrayList<>();

  private final OversizedAnnouncements oversized = new OversizedAnnouncements();

  AnnouncementIntake(
      GossipConfig config,
      Neighbours neighbours,
      Holdings holdings,
      StoredAcks acks,
      StoreChecks checks,
      Credits credits,
      Pulls pulls,
      Refetches refetches,
      Announcer announcer) {
    this.config = config;
    this.neighbours = neighbours;
    this.holdings = holdings;
    this.acks = acks;
    this.checks = checks;
    this.credits = credits;
    this.pulls = pulls;
    this.refetches = refetches;
    this.announcer = announcer;
  }

  /**
   * Names the peers whose transactions this node can get later.
   *
   * @param withLog those whose logs it reads
   * @param waiting those whose outboxes wait without counting a failed attempt
   */
  public void canGetLaterFrom(Predicate<PeerId> withLog, Predicate<PeerId> waiting) {
    hasLog = withLog;
    canWait = waiting;
  }

  public void onStorageChanged(boolean works) {
    canStore = works;
  }

  /**
   * Handles an announcement that this node has not asked for. While it cannot store, it drops those
   * that it can get later without a reply, because its peers know its condition.
   */
  void onLive(PeerId from, Announcement what, boolean wantsCustody, Instant now, Effects out) {
    if (canStore || !(wantsCustody ? canWait : hasLog).test(from)) {
      onAnnounced(from, what, wantsCustody, now, out);
    }
  }

  /**
   * Handles an announcement.
   *
   * @return whether the transaction is wanted
   */
  boolean onAnnounced(
      PeerId from, Announcement what, boolean wantsCustody, Instant now, Effects out) {
    announcer.onInformed(what.id(), from);
    boolean mayBePushed = hears(from, what, now);
    if (holdings.isSeen(what.id())) {
      if (wantsCustody) {
        onCustodyWanted(from, what);
      }
      return false;
    }
    Optional<Transaction> unsaved = holdings.unsaved(what.id());
    // A body that could not be saved is still in memory: save it again instead of fetching it.
    unsaved.ifPresent(
        body -> holdings.save(body, from, Optional.empty(), acks.onSaving(what.id()), out));
    if (holdings.isSaving(what.id())) {
      onSaving(from, what, wantsCustody, now);
      return unsaved.isEmpty();
    }
    // A peer that asks for custody would have pushed the body if it could.
    Instant askFrom = mayBePushed && !wantsCustody ? now.plus(credits.pushTimeout()) : now;
    return fetch(from, what, wantsCustody, askFrom, now, out);
  }

  /** Returns whether the body will be fetched. */
  private boolean fetch(
      PeerId from,
      Announcement what,
      boolean wantsCustody,
      Instant askFrom,
      Instant now,
      Effects out) {
    if (what.sizeBytes() > config.maxTransactionBytes()) {
      oversized.onAnnounced(from, what, config.maxTransactionBytes(), now, out);
      ignored(what, from, "larger than " + config.maxTransactionBytes() + " bytes", out);
      if (wantsCustody) {
        neighbours.find(from).ifPresent(neighbour -> neighbour.declineAsTooLarge(what.id()));
      }
      return false;
    }
    if (what.sizeBytes() > Frame.MAX_WHOLE) {
      (holdings.isSeen(what.id()) ? largeAgain : large)
          .add(new LargeAnnouncement(from, what, wantsCustody));
      refetches.onWanted(from, what, now, out);
      return true;
    }
    if (pulls.onAnnounced(from, what, wantsCustody, askFrom, now) == Pulls.Taken.IGNORED) {
      onLeftOut(from, what, "too many announcements are outstanding", out);
      return false;
    }
    refetches.onWanted(from, what, now, out);
    if (!sweepArmed) {
      sweepArmed = true;
      out.schedule(config.announcedTtl(), new Timer.PullsSwept());
    }
    return true;
  }

  /** If too many checks wait, the request is dropped: the peer repeats it until it has custody. */
  private void onCustodyWanted(PeerId from, Announcement what) {
    TxId id = what.id();
    if (acks.onWanted(from, id)) {
      return;
    }
    checks.add(
        Optional.of(from),
        id,
        (stored, now, out) -> {
          if (!neighbours.contains(from) || acks.onWanted(from, id)) {
            return;
          }
          if (stored) {
            acks.onVerified(from, id);
          } else {
            fetch(from, what, true, now, now, out);
          }
        });
  }

  /** A peer announces by a unary call. It repeats the call until the copy is durable. */
  public void onNotify(
      PeerId from, Request.Notify notify, ReplyTo<Response> replyTo, Instant now, Effects out) {
    Announcement what = notify.announcement();
    boolean wanted = onAnnounced(from, what, false, now, out);
    if (!holdings.isSeen(what.id())) {
      out.respond(replyTo, new Response.Ack(notify, false, wanted, Optional.of(false)));
      return;
    }
    StoreChecks.Result answer =
        (stored, at, next) -> {
          boolean fetches = !stored && fetch(from, sized(what), false, at, at, next);
          boolean isDurable = stored && acks.mayConfirm(what.id());
          next.respond(replyTo, new Response.Ack(notify, stored, fetches, Optional.of(isDurable)));
        };
    if (!checks.add(Optional.of(from), what.id(), answer)) {
      out.respond(replyTo, new Response.Later(notify, RETRY_AFTER));
    }
  }

  /** A notification may omit the size. */
  private Announcement sized(Announcement what) {
    return what.sizeBytes() > 0
        ? what
        : new Announcement(what.id(), holdings.seen().sizeOf(what.id()));
  }

  /**
   * Saves a body that was requested although it is seen. It is neither new nor announced further.
   *
   * @return false for any other body
   */
  boolean takesBack(PeerId from, TxId claimed, Transaction body, Instant now, Effects out) {
    TxId id = body.id();
    if (!id.equals(claimed)
        || !holdings.isSeen(id)
        || holdings.isSaving(id)
        || !pulls.wasAsked(from, id)
        || body.size() > Frame.MAX_WHOLE) {
      return false;
    }
    pulls.onServed(from, id, now);
    pulls.onArrived(id);
    holdings.save(body, from, Optional.empty(), acks.onSaving(id), out);
    return true;
  }

  /**
   * Notes that a peer has a transaction and needs no announcement of it.
   *
   * @return whether some peer may be about to push it
   */
  private boolean hears(PeerId from, Announcement what, Instant now) {
    Optional<Neighbour> neighbour = neighbours.find(from);
    if (neighbour.isEmpty()) {
      return false;
    }
    neighbour.get().onKnown(what);
    return credits.onAnnounced(neighbour.get(), what, !holdings.has(what.id()), now);
  }

  /** The body is on its way to the disk: no peer is asked for it. */
  private void onSaving(PeerId from, Announcement what, boolean wantsCustody, Instant now) {
    pulls.onAnnounced(from, what, false, now);
    pulls.onArrived(what.id());
    if (wantsCustody) {
      acks.onWanted(from, what.id());
    }
  }

  /** Drops an announcement because a bound is reached. */
  private void onLeftOut(PeerId from, Announcement what, String bound, Effects out) {
    neighbours.onLeftOut(from);
    ignored(what, from, bound, out);
  }

  private static void ignored(Announcement what, PeerId from, String reason, Effects out) {
    out.publish(new NodeEvent.AnnouncementIgnored(what.id(), from, reason));
  }

  /** Drops old announcements that no peer serves. */
  public void onSwept(Instant now, Effects out) {
    pulls.sweep(now);
    sweepArmed = !pulls.isEmpty();
    if (sweepArmed) {
      out.schedule(config.announcedTtl(), new Timer.PullsSwept());
    }
  }

  /**
   * Takes the large transactions announced since the last call and missing here. They are fetched
   * in chunks.
   */
  public List<LargeAnnouncement> takeLarge() {
    if (large.isEmpty() && largeAgain.isEmpty()) {
      return List.of();
    }
    List<LargeAnnouncement> taken = new ArrayList<>(largeAgain);
    largeAgain.clear();
    for (LargeAnnouncement one : large) {
      // It may have been saved in the same batch, after its announcement.
      if (!holdings.isSeen(one.what().id())) {
        taken.add(one);
      } else if (one.wantsCustody()) {
        onCustodyWanted(one.from(), one.what());
      }
    }
    large.clear();
    return Collections.unmodifiableList(taken);
  }

  /** There is no room to fetch this large transaction. */
  public void onLargeIgnored(LargeAnnouncement one, Effects out) {
    onLeftOut(one.from(), one.what(), "too many large bodies are outstanding", out);
  }
}
