package dev.sorcha.peer.core.history.serving;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Frame.History.SharedCursor;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Packs this node's saved cursors into frames. */
public record CursorFrames(HistoryState state) {

  /**
   * Returns the saved cursors for a reader. An outsider gets only the newest ones. Those come last.
   *
   * @param areAdoptable false if this node's log leaves out transactions that the reader may want
   */
  public List<Frame.History.Cursors> forReader(
      boolean isMember, boolean areAdoptable, Instant now) {
    List<SharedCursor> adoptable = new ArrayList<>();
    List<SharedCursor> others = new ArrayList<>();
    CatchUpState saved = state.saved();
    saved
        .cursors()
        .forEach((log, it) -> share(log, it, it.asOf().isPresent() ? adoptable : others, now));
    saved.vouched().forEach((log, it) -> share(log, it, others, now));
    adoptable.sort(Comparator.comparing(SharedCursor::age));
    if (!isMember) {
      others.clear();
    }
    if (!areAdoptable) {
      others.addAll(0, adoptable);
      adoptable.clear();
    }
    List<Frame.History.Cursors> frames = new ArrayList<>();
    long end = state.memory().end();
    Duration completeAge = Ages.of(state.times().completeSince(), now);
    do {
      frames.addFirst(new Frame.History.Cursors(end, completeAge, take(adoptable), take(others)));
    } while (isMember && !(adoptable.isEmpty() && others.isEmpty()));
    return frames;
  }

  private static void share(PeerId log, Cursor cursor, List<SharedCursor> to, Instant now) {
    if (cursor.position().run() != 0) {
      to.add(
          new SharedCursor(
              log, cursor.position(), cursor.passedOver(), Ages.of(cursor.asOf(), now)));
    }
  }

  /** Removes and returns as many cursors as fit into a frame. */
  private static List<SharedCursor> take(List<SharedCursor> all) {
    var first = all.subList(0, Math.min(all.size(), Frame.History.Cursors.MAX));
    var taken = List.copyOf(first);
    first.clear();
    return taken;
  }
}
