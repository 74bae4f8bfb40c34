package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.fallback.UnaryReplay;
import dev.sorcha.peer.core.model.Check;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A reachable peer. Messages for it wait in one queue per kind, and {@link #flush} sends those that
 * are due at the end of a batch.
 *
 * <p>Invariant: a neighbour with a waiting request, push or refusal is marked for the next flush.
 */
final class Neighbour {

  private final PeerId id;
  private final PushQueue pushes;
  private final PushWindow window;
  private final AnnouncementQueue announcements;
  private final AckQueue acks;

  /** Empty unless the peer became reachable without a stream. */
  private final UnaryReplay replay = new UnaryReplay();

  private List<TxId> requests = Collections.emptyList();
  private List<TxId> tooLarge = Collections.emptyList();
  private List<TxId> notFound = Collections.emptyList();

  /** Own submissions of this batch whose submitter waits for this peer's copy. */
  private Set<TxId> urgent = Collections.emptySet();

  /**
   * Whether submissions from before this link may still wait for their first offer. Only those must
   * keep their order (D5), and doing so for later ones would slow an overloaded network down.
   */
  private boolean isFlushing = true;

  /**
   * The last submission of that backlog that was announced instead of pushed, until the peer has
   * it.
   */
  private Optional<TxId> unfetched = Optional.empty();

  /** The number of this peer's requests that wait for the disk. */
  private int loads;

  private final PushConfig config;
  private final Consumer<Neighbour> onMarked;
  private boolean isMarked;
  private boolean hasStream;
  private boolean hasDropped;

  /** The number of peers that got this peer's last pushed submission; 0 before the first. */
  private int reach;

  /**
   * @param onMarked is called once between two flushes, when there is something to send
   */
  Neighbour(PeerId id, boolean hasStream, PushConfig config, Consumer<Neighbour> onMarked) {
    this.id = id;
    this.config = config;
    this.hasStream = hasStream;
    this.onMarked = onMarked;
    Runnable mark = this::mark;
    this.pushes = new PushQueue(mark);
    this.window = new PushWindow(mark);
    this.announcements = new AnnouncementQueue(config);
    this.acks = new AckQueue(config, mark);
  }

  PeerId id() {
    return id;
  }

  /** With a stream, the peer gets every announcement. Without one, it is notified in rounds. */
  boolean hasStream() {
    return hasStream;
  }

  void onStreamOpened() {
    hasStream = true;
    announcements.onTransportChanged();
    mark();
  }

  /** The pushes to this peer. */
  PushQueue pushes() {
    return pushes;
  }

  boolean takesPushes() {
    return pushes.isOpen();
  }

  /** The credit for pushes from this peer. */
  PushWindow window() {
    return window;
  }

  AckQueue acks() {
    return acks;
  }

  int reach() {
    return reach;
  }

  void setReach(int peers) {
    reach = peers;
  }

  // Offering transactions.

  /** A submitter waits for this peer's copy of an own submission, which follows in this batch. */
  void urge(TxId what) {
    mark();
    urgent = urgent.isEmpty() ? new LinkedHashSet<>() : urgent;
    urgent.add(what);
  }

  /** Pushes a body. Returns false if the credit does not suffice. */
  boolean push(Pushed body, boolean wantsCustody) {
    return pushes.offer(
        wantsCustody && urgent.contains(body.claimed()) ? body.asUrgent() : body, wantsCustody);
  }

  void announce(Announcement what, boolean wantsCustody) {
    mark();
    if (wantsCustody) {
      boolean isLast = announcements.addOwn(what, urgent.contains(what.id()));
      if (isFlushing && isLast && what.sizeBytes() <= config.pushBytes()) {
        unfetched = Optional.of(what.id());
      }
    } else {
      announcements.addRelayed(what);
      hasDropped |= announcements.trim() && hasStream;
    }
  }

  /** Announces an own submission again, which does not change its place in the order. */
  void remind(Announcement what) {
    mark();
    announcements.addOwn(what, false);
  }

  /**
   * Whether a push would overtake own submissions that the peer has yet to fetch. After the flush
   * that no longer counts: live ones have overtaken them, and the peer may never fetch them.
   */
  boolean isFetching() {
    return isFlushing && unfetched.isPresent();
  }

  /** The peer was sent a response for this transaction, or has said that it needs none. */
  void onSettled(TxId what) {
    if (unfetched.isPresent() && unfetched.get().equals(what)) {
      unfetched = Optional.empty();
    }
  }

  /** Whether announcements on the stream were dropped since the last call. */
  boolean takeDropped() {
    boolean was = hasDropped;
    hasDropped = false;
    return was;
  }

  /** The peer has this transaction, so a replay need not spend a call on it. */
  void onKnown(Announcement what) {
    replay.remove(what);
  }

  /** Withdraws all messages about another node's transaction that have not gone out. */
  void withdraw(TxId what) {
    announcements.withdraw(what);
    replay.removeIf(it -> it.id().equals(what));
    pushes.withdraw(what);
    acks.withdraw(what);
  }

  // Peers without a stream.

  /** Announces these transactions one by one, in this order; see {@link UnaryReplay}. */
  void replay(List<Announcement> what, Duration pause) {
    mark();
    replay.begin(what, pause);
  }

  boolean isReplayComplete() {
    return replay.isEmpty();
  }

  /** A notification was answered. */
  void onAck(Response.Ack ack) {
    replay.onAck(ack);
    if (!replay.isEmpty()) {
      mark();
    }
  }

  /** A notification was answered or has failed. */
  void onCallEnded() {
    announcements.onCallEnded();
    if (announcements.size() > 0) {
      mark();
    }
  }

  // Requests and refusals.

  void request(TxId what) {
    mark();
    requests = Batches.append(requests, what);
  }

  void declineAsTooLarge(TxId what) {
    mark();
    tooLarge = Batches.append(tooLarge, what);
  }

  void onLoadQueued() {
    loads++;
  }

  /** The request may have come on an earlier link. */
  void onLoadEnded() {
    loads = Math.max(0, loads - 1);
  }

  void onFlushEnded() {
    isFlushing = false;
  }

  /** Whether a body from memory could overtake a part of a backlog that waits for the disk. */
  boolean awaitsLoad() {
    return loads > 0 && (isFlushing || unfetched.isPresent());
  }

  /** The number of bodies that it awaits from the disk. */
  int loads() {
    return loads;
  }

  void respondNotFound(TxId what) {
    onSettled(what);
    mark();
    notFound = Batches.append(notFound, what);
  }

  // Sending.

  /** Makes the end of this batch call {@link #flush}. */
  void mark() {
    if (!isMarked) {
      isMarked = true;
      onMarked.accept(this);
    }
  }

  /**
   * Sends what is due. Requests go first, because their transactions are missing here.
   *
   * @param neighbours the number of neighbours, including this one
   * @return the transactions that were announced or pushed
   */
  List<TxId> flush(int neighbours, Instant now, Effects out) {
    isMarked = false;
    Batches.send(id, requests, Frame.MAX_ASKED, Frame.Get::new, out);
    requests = Collections.emptyList();
    List<TxId> sent = new ArrayList<>();
    pushes.flush(id, sent, out);
    urgent = Collections.emptySet();
    window.flush(id, out);
    if (!replay.isEmpty() && hasStream) {
      replay.takeAll().forEach(announcements::addRelayed);
    } else if (!replay.isEmpty()) {
      replay.next(now).ifPresent(announcements::addRelayed);
    }
    boolean isListDue = !announcementsDueAt().isAfter(now);
    if (isListDue) {
      announcements.flush(id, hasStream, sent, now, out);
    }
    hasDropped |= announcements.trim() && hasStream;
    if (isListDue || !acks.dueAt(takesPushes(), neighbours).isAfter(now)) {
      acks.flush(id, now, out);
    }
    Batches.send(
        id,
        tooLarge,
        Frame.MAX_ANNOUNCED,
        ids -> new Frame.Declined(ids, DeclineReason.TOO_LARGE),
        out);
    tooLarge = Collections.emptyList();
    Batches.send(id, notFound, Frame.MAX_ANNOUNCED, Frame.NotFound::new, out);
    notFound = Collections.emptyList();
    return sent;
  }

  /** When the next waiting list is due; {@link Instant#MAX} if there is none. */
  Instant dueAt(int neighbours) {
    return Times.earlier(
        Times.earlier(announcementsDueAt(), acks.dueAt(takesPushes(), neighbours)), replay.dueAt());
  }

  private Instant announcementsDueAt() {
    return announcements.dueAt(takesPushes());
  }

  /**
   * @param saving the cost of this peer's pushed bodies that are on their way to the disk
   * @param isListed whether a later batch will flush this neighbour
   */
  void checkInvariants(long saving, boolean isListed) {
    pushes.checkInvariants();
    window.checkInvariants(saving);
    announcements.checkInvariants();
    acks.checkInvariants();
    Check.invariant(
        isMarked
            || (requests.isEmpty() && tooLarge.isEmpty() && notFound.isEmpty() && pushes.isEmpty()),
        "requests, pushes and refusals leave with their batch");
    Check.invariant(
        isMarked || isListed || (acks.isEmpty() && (announcements.size() == 0 || !hasStream)),
        "a waiting list has a time to leave");
  }
}
