package dev.sorcha.peer.topics.index;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** The end of the index as readers see it. Those that keep up need nothing else. Thread-safe. */
final class IndexTail {
  private static final int MAX_ENTRIES = 1_024;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition grown = lock.newCondition();

  /** All entries after {@link #start}. Nothing after it was pruned. */
  private final TreeMap<Long, IndexEntry> entries = new TreeMap<>();

  private long start;
  private volatile long last;
  private volatile Runnable onShown = () -> {};

  long last() {
    return last;
  }

  void add(IndexEntry entry) {
    lock.lock();
    try {
      entries.put(entry.last(), entry);
      if (entries.size() > MAX_ENTRIES) {
        start = entries.pollFirstEntry().getKey();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Sends the readers before a position to the file. */
  void dropThrough(long position) {
    lock.lock();
    try {
      start = Math.max(start, position);
      entries.headMap(position, true).clear();
    } finally {
      lock.unlock();
    }
  }

  /** Shows readers the positions up to this one. */
  void show(long position) {
    lock.lock();
    try {
      last = position;
      grown.signalAll();
    } finally {
      lock.unlock();
    }
    onShown.run();
  }

  void watch(Runnable listener) {
    onShown = listener;
  }

  /** Returns the first entries that end in a range; empty if only the file has them. */
  Optional<List<IndexEntry>> between(long after, long through, int max) {
    lock.lock();
    try {
      if (after < start) {
        return Optional.empty();
      }
      // A strand would first count all later entries.
      List<IndexEntry> found = new ArrayList<>();
      for (IndexEntry entry : entries.tailMap(after, false).values()) {
        if (entry.last() > through || found.size() == max) {
          break;
        }
        found.add(entry);
      }
      return Optional.of(found);
    } finally {
      lock.unlock();
    }
  }

  boolean awaitAfter(long cursor, long nanos) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      for (long left = nanos; last <= cursor && left > 0; ) {
        left = grown.awaitNanos(left);
      }
      return last > cursor;
    } finally {
      lock.unlock();
    }
  }
}
