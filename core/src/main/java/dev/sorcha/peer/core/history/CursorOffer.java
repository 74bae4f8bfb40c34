package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A neighbour's cursors in other logs. They hold for this node too, once it has read the
 * neighbour's log far enough and has judged what the neighbour passed over as a new node.
 */
final class CursorOffer {

  record Entry(PeerId log, Cursor cursor, boolean isAdoptable) {}

  private final List<Entry> entries = new ArrayList<>();
  private long through;
  private OptionalInstant passedOverUntil = OptionalInstant.NONE;
  private boolean isJudged;

  /**
   * Adds a frame. Its time on the way must not make a cursor look newer, or what was passed over
   * look older.
   */
  void add(Frame.History.Cursors frame, int maxEntries, Instant askedAt, Instant now) {
    through = Math.max(through, frame.through());
    passedOverUntil = passedOverUntil.later(OptionalInstant.of(now.minus(frame.completeAge())));
    frame.vouched().forEach(it -> add(it, false, askedAt));
    frame.cursors().forEach(it -> add(it, true, askedAt));
    entries.subList(0, Math.max(0, entries.size() - maxEntries)).clear();
  }

  private void add(Frame.History.SharedCursor shared, boolean isAdoptable, Instant askedAt) {
    OptionalInstant asOf = Ages.timeOf(shared.age(), askedAt);
    entries.add(
        new Entry(
            shared.log(),
            Cursor.indirect(shared.position(), shared.passedOver(), asOf),
            isAdoptable));
  }

  List<Entry> entries() {
    return entries;
  }

  /** The position of the neighbour's log that this node must have reached. */
  long through() {
    return through;
  }

  /** The neighbour has passed over nothing that is newer. */
  Instant passedOverUntil() {
    return passedOverUntil.time().orElseThrow();
  }

  boolean isJudged() {
    return isJudged;
  }

  void onJudged() {
    isJudged = true;
  }
}
