package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Packs this node's saved cursors into frames.
 *
 * @param end the newest position of this node's log
 * @param completeSince the time up to which this node has passed over transactions
 */
record CursorFrames(CatchUpState saved, long end, OptionalInstant completeSince) {

  /**
   * Returns the saved cursors for a reader. A stranger gets only the newest ones. Those come last,
   * because version 0.2.0 heeds only the last frame.
   *
   * @param areAdoptable false if this node's log leaves out transactions that the reader may want
   */
  List<Frame.History.Cursors> forReader(boolean isMember, boolean areAdoptable, Instant now) {
    List<Frame.History.SharedCursor> adoptable = new ArrayList<>();
    List<Frame.History.SharedCursor> others = new ArrayList<>();
    saved
        .cursors()
        .forEach((log, it) ->
            share(log, it, areAdoptable && it.asOf().isPresent() ? adoptable : others, now));
    saved.vouched().forEach((log, it) -> share(log, it, others, now));
    adoptable.sort(Comparator.comparing(Frame.History.SharedCursor::age));
    List<Frame.History.Cursors> frames = new ArrayList<>();
    do {
      frames.addFirst(
          new Frame.History.Cursors(
              end,
              Ages.of(completeSince, now),
              take(adoptable),
              isMember ? take(others) : List.of()));
    } while (isMember && !(adoptable.isEmpty() && others.isEmpty()));
    return frames;
  }

  private static void share(
      PeerId log, Cursor cursor, List<Frame.History.SharedCursor> to, Instant now) {
    if (cursor.position().run() != 0) {
      to.add(
          new Frame.History.SharedCursor(
              log, cursor.position(), cursor.passedOver(), Ages.of(cursor.asOf(), now)));
    }
  }

  /** Removes and returns as many cursors as fit into a frame. */
  private static List<Frame.History.SharedCursor> take(List<Frame.History.SharedCursor> all) {
    var first = all.subList(0, Math.min(all.size(), Frame.History.Cursors.MAX));
    var taken = List.copyOf(first);
    first.clear();
    return taken;
  }
}
