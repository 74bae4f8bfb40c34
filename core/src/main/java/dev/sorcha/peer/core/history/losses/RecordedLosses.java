package dev.sorcha.peer.core.history.losses;

import dev.sorcha.peer.core.boundary.CatchUpState.Cursor;
import dev.sorcha.peer.core.boundary.CatchUpState.RecordedLoss;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** The losses that this node reports, and passes on to those that read its log. */
public final class RecordedLosses {

  private final Runnable onChanged;
  private final LossSearches searches;
  private final UnservedBodies unserved;
  private final LongSupplier savedEnd;

  /** At most {@link Loss#MAX}, oldest first. */
  private final List<RecordedLoss> losses = new ArrayList<>();

  /** No reader has a cursor after this position, or after the end of the log at the last save. */
  private long servedThrough;

  public RecordedLosses(
      Runnable onChanged, LossSearches searches, UnservedBodies unserved, LongSupplier savedEnd) {
    this.onChanged = onChanged;
    this.searches = searches;
    this.unserved = unserved;
    this.savedEnd = savedEnd;
  }

  public void onStarted(List<RecordedLoss> saved) {
    losses.addAll(saved);
  }

  public List<RecordedLoss> all() {
    return List.copyOf(losses);
  }

  public boolean contains(Loss loss) {
    return losses.stream().anyMatch(it -> it.loss().id() == loss.id());
  }

  /** A page of this log was served. */
  public void onServed(long through) {
    servedThrough = Math.max(servedThrough, through);
  }

  /** Places a loss behind every cursor in this node's log, so that all readers come to it. */
  public void record(Loss loss, Instant now, boolean isTooLarge) {
    Loss placed = loss.at(Math.max(savedEnd.getAsLong(), servedThrough) + 1);
    losses.add(new RecordedLoss(placed, now, isTooLarge));
    onChanged.run();
    if (losses.size() > Loss.MAX) {
      losses.removeFirst();
    }
  }

  /** A recorded loss consists of these transactions. If all are unserved, a repair can end it. */
  public void awaitRepair(Loss loss, List<TxId> ids) {
    losses.replaceAll(it -> {
      List<TxId> awaited = it.loss().id() == loss.id() ? ids : it.awaited();
      return it.withAwaited(unserved.awaitsAll(awaited) ? awaited : List.of());
    });
  }

  public void onArrived(TxId id) {
    for (RecordedLoss recorded : all()) {
      if (recorded.awaited().equals(List.of(id))) {
        losses.remove(recorded);
        searches.onRepaired(recorded.loss());
      }
    }
    losses.replaceAll(
        it -> it.withAwaited(it.awaited().stream().filter(other -> !other.equals(id)).toList()));
  }

  /**
   * This node has read a member's log, and that member has this cursor in the log of a source.
   *
   * @param member its present and earlier keys
   */
  public void recover(List<PeerId> member, PeerId source, Cursor cursor) {
    for (RecordedLoss recorded : all()) {
      Loss loss = recorded.loss();
      if (loss.source().equals(source)
          && cursor.passedOver() == 0
          && GapRule.covers(cursor, new SkippedRange(source, loss.through(), recorded.at()))
          && searches.recover(loss, member)) {
        losses.remove(recorded);
        onChanged.run();
      }
    }
  }

  /** This node has all of a log that lacks nothing, and whose owner has this cursor in a source. */
  public void recoverAll(PeerId source, Cursor cursor) {
    for (RecordedLoss recorded : all()) {
      Loss loss = recorded.loss();
      if (loss.source().equals(source)
          && GapRule.covers(cursor, new SkippedRange(source, loss.through(), recorded.at()))) {
        losses.remove(recorded);
        searches.onRepaired(loss);
        onChanged.run();
      }
    }
  }

  /**
   * The losses after one position of this node's log, up to another. A loss lies between two
   * records, and so may a reader's join: it then counts with the earlier record if it came first.
   */
  public List<Loss> between(long after, long through, OptionalInstant readerJoinedAt) {
    List<Loss> found = new ArrayList<>();
    for (RecordedLoss recorded : losses) {
      Loss loss = recorded.loss();
      if (after < loss.position() && loss.position() <= through) {
        found.add(readerJoinedAt.isAfter(recorded.at()) ? loss.at(loss.position() - 1) : loss);
      }
    }
    return found;
  }
}
