package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What catching up keeps across a restart. It is saved only after an fsync of the log. When the
 * clock is set back, the times that would excuse a loss become none.
 *
 * @param cursors how far this node has read the logs of others
 * @param vouched further cursors, which show that nothing is missing, but at which no read may
 *     begin: that could skip transactions that this node wants and their owner did not
 * @param copiedThrough the last position in each log from which this node has fetched a record late
 * @param readers how far members have read the log of this node, which holds retention back
 * @param leaves the same for leaves, whose positions are those of the topic index
 * @param losses the latest gaps of this node, oldest first
 * @param firstStartTime the first start of this node; earlier transactions are no loss to it
 * @param completeSince the time of the newest transaction from before the first start that this
 *     node has passed over; none if there is no such transaction
 * @param completeUntil when the node last had everything that a neighbour had
 * @param untrackedUntil when the node was last up to date before it kept a cursor for every member;
 *     none if it always has
 * @param rolledBackAt when a member last showed a cursor in a part of this node's log that a
 *     restore or rollback has undone; none if no member has
 * @param hasCaughtUp whether this node has read a member's log to its end and taken that member's
 *     cursors
 * @param idHolds the reads for which the store keeps displaced IDs
 * @param unserved the bodies behind the cursors that this node asks for again
 * @param hubs on a leaf, the patterns for which its cursors hold
 * @param historyRead how far a node that wants the full history has come with it
 */
public record CatchUpState(
    Map<PeerId, Cursor> cursors,
    Map<PeerId, Cursor> vouched,
    Map<PeerId, Long> copiedThrough,
    Map<PeerId, Long> readers,
    Map<PeerId, Long> leaves,
    List<RecordedLoss> losses,
    OptionalInstant firstStartTime,
    OptionalInstant completeSince,
    OptionalInstant completeUntil,
    OptionalInstant untrackedUntil,
    OptionalInstant rolledBackAt,
    boolean hasCaughtUp,
    IdHolds idHolds,
    List<Unserved> unserved,
    Map<PeerId, HubReading> hubs,
    HistoryRead historyRead) {

  /** What the logs of others have shown about the full history. The names are saved. */
  public enum HistoryRead {
    NONE,
    /** The node was restored, and has yet to read an unrestored log that it knew before. */
    RESTORED,
    /** The node has caught up with them, so it has everything unless it has passed over some. */
    CAUGHT_UP,
    /** It has read all of a log that has everything. */
    WHOLE_LOG
  }

  public CatchUpState {
    cursors = Collections.unmodifiableMap(new LinkedHashMap<>(cursors));
    vouched = Collections.unmodifiableMap(new LinkedHashMap<>(vouched));
    copiedThrough = Collections.unmodifiableMap(new LinkedHashMap<>(copiedThrough));
    readers = Collections.unmodifiableMap(new LinkedHashMap<>(readers));
    leaves = Collections.unmodifiableMap(new LinkedHashMap<>(leaves));
    hubs = Collections.unmodifiableMap(new LinkedHashMap<>(hubs));
    losses = List.copyOf(losses);
    unserved = List.copyOf(unserved);
  }

  /** Limit for the rows of each table by peer. A private network admits no more members. */
  public static final int MAX_ROWS = 10_000;

  /** The state before a node has read its own. */
  public static final CatchUpState NONE = initial(OptionalInstant.NONE);

  /** Returns the state of a node at its first start. */
  public static CatchUpState initial(Instant now) {
    return initial(OptionalInstant.of(now));
  }

  private static CatchUpState initial(OptionalInstant now) {
    return new CatchUpState(
        Collections.emptyMap(),
        Collections.emptyMap(),
        Collections.emptyMap(),
        Collections.emptyMap(),
        Collections.emptyMap(),
        List.of(),
        now,
        OptionalInstant.NONE,
        now,
        OptionalInstant.NONE,
        OptionalInstant.NONE,
        false,
        IdHolds.NONE,
        List.of(),
        Collections.emptyMap(),
        HistoryRead.NONE);
  }

  /**
   * This node has stored everything that another node's log can supply up to a position, and has
   * recorded the rest as a loss.
   *
   * @param joinPosition the last position there that predates this node
   * @param passedOver the last position that this node may have left out without recording a loss,
   *     as at its first contact
   * @param ownPosition where this node's log ended before it could have stored any later record
   * @param asOf when the other log last ended at or before the position; none if it never did
   * @param isDirect whether this node has read the log itself, rather than adopted a cursor
   */
  @RecordBuilder
  public record Cursor(
      LogPosition position,
      long joinPosition,
      long passedOver,
      long ownPosition,
      OptionalInstant asOf,
      boolean isDirect)
      implements CatchUpStateCursorBuilder.With {

    /** Returns a cursor that this node has not reached by reading the log. */
    public static Cursor indirect(LogPosition position, long passedOver, OptionalInstant asOf) {
      return new Cursor(position, 0, passedOver, 0, asOf, false);
    }

    /** Returns this cursor with at least so much passed over, but nothing beyond its position. */
    public Cursor passingOver(long through) {
      return withPassedOver(Math.min(Math.max(passedOver, through), position.position()));
    }

    /** Whether this cursor is further. After a rollback, an earlier run has higher positions. */
    public boolean supersedes(Cursor other) {
      int byPosition = Long.compare(position.position(), other.position.position());
      int byTime = asOf.compareTo(other.asOf);
      boolean isSameRun = position.run() == other.position.run();
      boolean doesPositionDecide = (isSameRun && byPosition != 0) || byTime == 0;
      return doesPositionDecide ? byPosition > 0 : byTime > 0;
    }
  }

  /**
   * The bodies of one page that a log has listed and then not served.
   *
   * @param after the position after which the page began
   * @param firstSeen when they reached that log at the latest
   * @param ownPosition where this node's log ended while it still lacked them
   */
  public record Unserved(
      PeerId log,
      long after,
      List<Announcement> bodies,
      Instant firstSeen,
      Instant listedAt,
      long ownPosition) {
    public Unserved {
      bodies = List.copyOf(bodies);
    }

    public Unserved withBodies(List<Announcement> remaining) {
      return new Unserved(log, after, remaining, firstSeen, listedAt, ownPosition);
    }
  }

  /**
   * A loss, with the time at which it was recorded.
   *
   * @param isTooLarge whether this node left the transactions out because of its own size limit
   * @param awaited the transactions that have yet to arrive, if the loss consists only of {@link
   *     Unserved} ones; otherwise empty
   */
  public record RecordedLoss(Loss loss, Instant at, boolean isTooLarge, List<TxId> awaited) {
    public RecordedLoss {
      awaited = List.copyOf(awaited);
    }

    /** A loss that no repair at its source can end. */
    public RecordedLoss(Loss loss, Instant at, boolean isTooLarge) {
      this(loss, at, isTooLarge, List.of());
    }

    public RecordedLoss withAwaited(List<TxId> remaining) {
      return new RecordedLoss(loss, at, isTooLarge, remaining);
    }

    /** The loss without the transactions that have arrived since. */
    public Loss outstanding() {
      return awaited.isEmpty()
          ? loss
          : new Loss(loss.id(), loss.source(), loss.through(), awaited.size(), loss.position());
    }
  }

  /**
   * The position after which some member has not read this node's log; the maximum if all have
   * left.
   */
  public long heldAfter() {
    return readers.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
  }

  /** Returns this state for a node that has returned to a backup, which may lack a lot. */
  public CatchUpState afterRestore() {
    return new CatchUpState(
        cursors,
        vouched,
        copiedThrough,
        readers,
        leaves,
        losses,
        firstStartTime,
        completeSince,
        completeUntil,
        untrackedUntil,
        rolledBackAt,
        hasCaughtUp,
        idHolds,
        unserved,
        hubs,
        historyRead == HistoryRead.NONE ? HistoryRead.NONE : HistoryRead.RESTORED);
  }

  /** Returns this state for a log that lacks records which the cursors stand for. */
  public CatchUpState withoutCursors() {
    Map<PeerId, Cursor> passed = new LinkedHashMap<>();
    readingAgain()
        .vouched
        .forEach((peer, cursor) -> {
          long through = cursor.passedOver();
          if (through > 0) {
            passed.put(
                peer,
                Cursor.indirect(cursor.position().at(through), through, OptionalInstant.NONE));
          }
        });
    return withOnlyVouched(passed, false, IdHolds.NONE);
  }

  /** Returns this state for a node that has lost nothing, but must compare all logs again. */
  public CatchUpState readingAgain() {
    Map<PeerId, Cursor> all = new LinkedHashMap<>(vouched);
    cursors.forEach((peer, cursor) ->
        all.merge(peer, cursor, (further, own) -> further.passingOver(own.passedOver())));
    return withOnlyVouched(all, hasCaughtUp, idHolds);
  }

  private CatchUpState withOnlyVouched(
      Map<PeerId, Cursor> remaining, boolean isCaughtUp, IdHolds holds) {
    return new CatchUpState(
        Collections.emptyMap(),
        remaining,
        copiedThrough,
        readers,
        leaves,
        losses,
        firstStartTime,
        completeSince,
        completeUntil,
        untrackedUntil,
        rolledBackAt,
        isCaughtUp,
        holds,
        List.of(),
        Collections.emptyMap(),
        HistoryRead.NONE);
  }
}
