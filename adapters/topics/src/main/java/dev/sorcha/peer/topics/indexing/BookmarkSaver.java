package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.Bookmark;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.index.BookmarkSearch;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Moves the {@link Bookmark}s of all subscribers forward, and saves them in one commit. */
final class BookmarkSaver {

  /** A rebuild after a crash repeats what was acknowledged within this time. */
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** The most sequences that an acknowledgement searches. A crash skips up to 1,000. */
  private static final int MAX_SHORT_SEARCH = 2_048;

  private final IndexRun.Shared shared;
  private final TransactionStore store;

  /** The subscribers that this round has yet to search for, and what it has found. */
  private final LinkedHashMap<Subscriber, Bookmark> due = new LinkedHashMap<>();

  private final Map<Subscriber, Bookmark> found = new LinkedHashMap<>();
  private long beganAt;

  BookmarkSaver(IndexRun.Shared shared) {
    this.shared = shared;
    this.store = shared.context().store();
    this.beganAt = shared.context().nanos().getAsLong();
  }

  void onTick() throws StoreException {
    if (due.isEmpty() && shared.context().nanos().getAsLong() - beganAt >= INTERVAL.toNanos()) {
      begin();
    }
  }

  private void begin() throws StoreException {
    beganAt = shared.context().nanos().getAsLong();
    due.clear();
    found.clear();
    if (shared.index().last() > 0) {
      due.putAll(store.subscribers().bookmarks());
    }
  }

  boolean isDue() {
    return !due.isEmpty();
  }

  /**
   * Runs one search of the round.
   *
   * @param indexedThrough the sequence up to which the index has every envelope and gap
   */
  void step(long indexedThrough) throws StoreException {
    Map.Entry<Subscriber, Bookmark> next = due.pollFirstEntry();
    Bookmark previous = next.getValue();
    BookmarkSearch.Result result =
        BookmarkSearch.next(
            shared.file(),
            shared.index(),
            next.getKey(),
            next.getKey().acknowledged(),
            previous,
            indexedThrough);
    Bookmark bookmark = result.bookmark();
    if (result.hasMore()) {
      due.put(next.getKey(), bookmark);
    }
    // Traffic in other topics is worth a write only before pruning overtakes the bookmark.
    boolean isPruningNear =
        store.firstSequence() > 1
            && bookmark.sequence() - previous.sequence()
                > Math.max(0, previous.sequence() - store.firstSequence());
    if (result.hasMore() || isPruningNear || bookmark.position() > previous.position()) {
      found.put(next.getKey(), bookmark);
    }
    if (due.isEmpty()) {
      save();
    }
  }

  /** Runs a last round with one search for each subscriber, because the node is stopping. */
  void finish(long indexedThrough) throws StoreException {
    begin();
    for (int left = due.size(); left > 0; left--) {
      step(indexedThrough);
    }
    save();
  }

  /** Returns a subscriber's bookmark exactly at a new cursor, if a short search finds one. */
  Map<Subscriber, Bookmark> exactlyAt(String name, long cursor, long indexedThrough)
      throws StoreException {
    for (Map.Entry<Subscriber, Bookmark> each : store.subscribers().bookmarkOf(name).entrySet()) {
      Subscriber reader = each.getKey();
      if (indexedThrough - each.getValue().sequence() <= MAX_SHORT_SEARCH) {
        Bookmark bookmark =
            BookmarkSearch.next(
                    shared.file(), shared.index(), reader, cursor, each.getValue(), indexedThrough)
                .bookmark();
        return bookmark.position() == cursor ? Map.of(reader, bookmark) : Map.of();
      }
    }
    return Map.of();
  }

  /** If this fails, the next round begins at the older bookmarks. */
  private void save() {
    if (!found.isEmpty()) {
      var _ = store.subscribers().setBookmarks(new LinkedHashMap<>(found), false);
      found.clear();
    }
  }
}
