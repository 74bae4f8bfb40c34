package dev.sorcha.peer.topics.publishing;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.PublicationRows;
import dev.sorcha.peer.store.engine.PublicationStore;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.retry.KeyJournal;
import dev.sorcha.peer.topics.retry.RetryWindow;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the retry window and the own heads in step with the log. Only the publisher's thread uses
 * it.
 */
final class PublicationHistory {
  private final TopicContext context;
  private final PublicationStore store;
  private final OwnHeads heads;
  private final KeyJournal journal;
  private @Nullable RetryWindow window;
  private @Nullable PublicationRecovery recovery;

  /** The sequence up to which all own envelopes are recorded, as the store was last told. */
  private long through;

  private long advancedAt;

  PublicationHistory(TopicContext context, OwnHeads.Index index) {
    this.context = context;
    this.store = context.store().publications();
    this.heads = new OwnHeads(context, index);
    this.journal =
        new KeyJournal(
            context.dataDir(),
            context.store().lastSequence(),
            () -> store.savedProgress().through());
    this.through = store.savedProgress().through();
    store.report(through, store.savedProgress().uptimeMillis());
  }

  boolean isLoaded() {
    return recovery != null && recovery.isDone();
  }

  /** Loads a part of what earlier runs have published. Returns the pause until the next part. */
  Duration load() throws StoreException {
    Duration pause = Duration.ZERO;
    if (window == null) {
      window =
          new RetryWindow(
              store,
              context.retryWindow(),
              RetryWindow.MIN_KEYS,
              RetryWindow.MAX_KEYS,
              context.random().nextLong());
    }
    if (recovery == null) {
      boolean hasAllBlocks = window.load();
      // After damage, nothing counts as recorded, so the recovery searches the log from its start.
      report(window.isDamaged() ? PublicationRows.Progress.UNKNOWN.through() : through);
      if (hasAllBlocks) {
        var begun = new PublicationRecovery(context, window, heads, through);
        begun.replay(journal.load());
        recovery = begun;
      }
    } else {
      pause = recovery.step();
    }
    advancedAt = context.nanos().getAsLong();
    return pause;
  }

  /** Whether nothing more may be recorded until the database has been written. */
  boolean isFull() {
    return store.isFull();
  }

  RetryWindow window() {
    return Objects.requireNonNull(window);
  }

  KeyJournal journal() {
    return journal;
  }

  OwnHeads heads() {
    return heads;
  }

  void advanceClock() {
    long now = context.nanos().getAsLong();
    window().advance(Duration.ofNanos(now - advancedAt));
    advancedAt = now;
  }

  /**
   * Keeps an envelope that is about to be submitted from being pruned. Returns a sequence before
   * it.
   */
  long hold() {
    long last = context.store().lastSequence();
    if (last < through) {
      report(last);
    }
    return last;
  }

  /** Tells the store that every own envelope up to a sequence is recorded. */
  void report(long sequence) {
    window().save();
    through = sequence;
    store.report(through, window().uptimeMillis());
  }
}
