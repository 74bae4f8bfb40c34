package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.Cursors;
import dev.sorcha.peer.core.history.losses.SkippedRange;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A neighbour's cursors in other logs. They hold for this node too, once it has read the
 * neighbour's log far enough and has judged what the neighbour passed over as a new node.
 */
final class CursorOffer {

  record Entry(PeerId log, Cursor cursor, boolean isAdoptable) {}

  private final PeerId neighbour;
  private final List<Entry> entries = new ArrayList<>();

  /** The position of the neighbour's log that this node must have reached. */
  private long through;

  /** The neighbour has passed over nothing that is newer. */
  private OptionalInstant passedOverUntil = OptionalInstant.NONE;

  private boolean isJudged;

  CursorOffer(PeerId neighbour) {
    this.neighbour = neighbour;
  }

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
    Cursor cursor = Cursor.indirect(shared.position(), shared.passedOver(), asOf);
    entries.add(new Entry(shared.log(), cursor, isAdoptable));
  }

  List<Entry> entries() {
    return entries.stream().filter(it -> !it.log().equals(neighbour)).toList();
  }

  /**
   * Whether the neighbour may have left out transactions that arrived after a time. They can lie
   * before any of its cursors, because it adopts those of a node whose log it has passed over.
   */
  boolean hasPassedOverSince(OptionalInstant time) {
    return passedOverUntil.isAfter(time)
        && entries.stream().anyMatch(it -> it.cursor().passedOver() > 0);
  }

  boolean isJudged() {
    return isJudged;
  }

  /** Reports, only once, what these cursors would make this node pass over. */
  void judgeOnceReached(LogPosition reached, Cursors own, Consumer<SkippedRange> skip) {
    if (isJudged || reached.position() < through) {
      return;
    }
    isJudged = true;
    for (Entry entry : entries()) {
      Cursor cursor = entry.cursor();
      if (cursor.passedOver() > 0 && own.isAdvancedBy(entry.log(), cursor)) {
        LogPosition last = cursor.position().at(cursor.passedOver());
        skip.accept(new SkippedRange(entry.log(), last, passedOverUntil.time().orElseThrow()));
      }
    }
  }
}
