package dev.sorcha.peer.store.log;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The records of the log that are known to be damaged. Whoever fails to read a record adds it here,
 * and {@code Repairs} removes it.
 *
 * <p>Thread-safe.
 */
public final class Damage {

  /** Ranges of unidentified bytes to tell apart; further ones extend the last. A guess. */
  private static final int MAX_UNIDENTIFIED = 256;

  /** Learns of each change while the lock is held, and so in the right order. */
  public interface Listener {
    default void onDamaged(SegmentEntry entry) {}

    default void onCleared(long position) {}

    default void onAllCleared() {}
  }

  private final ReentrantLock lock = new ReentrantLock();

  /** Records whose bytes the node must have. */
  private final PositionSet damaged = new PositionSet();

  /** Records that failed a check, but may be pruned and need no repair. */
  private PositionSet suspects = new PositionSet();

  private final List<Horizon.Range> unidentified = new ArrayList<>();
  private Listener listener = new Listener() {};
  private volatile long count;
  private final AtomicLong found = new AtomicLong();
  private final AtomicLong rebuiltFiles = new AtomicLong();

  private <T> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      count = damaged.size();
      lock.unlock();
    }
  }

  /** Sets the listener. What was found before becomes suspect, so that it learns of that too. */
  public void reportTo(Listener next) {
    var _ =
        locked(() -> {
          found.addAndGet(-damaged.size());
          for (OptionalLong at = damaged.after(0); at.isPresent(); at = damaged.after(0)) {
            damaged.remove(at.getAsLong());
            suspects.add(at.getAsLong());
          }
          listener = next;
          return next;
        });
  }

  /** Tells the listener if nothing is damaged. */
  public void reportIfClear() {
    var _ = locked(this::isClear);
  }

  private boolean isClear() {
    if (damaged.size() == 0) {
      listener.onAllCleared();
    }
    return damaged.size() == 0;
  }

  /** Adds a record whose bytes the node must have; returns whether that is news. */
  public boolean add(SegmentEntry entry) {
    return locked(() -> {
      boolean isNew = !damaged.has(entry.position());
      if (isNew) {
        found.addAndGet(damaged.add(entry.position()) ? 1 : 0);
        listener.onDamaged(entry);
      }
      return isNew;
    });
  }

  /** Removes a record that is intact or pruned; returns whether it counted as damaged. */
  public boolean clear(long position) {
    return locked(() -> {
      boolean wasDamaged = damaged.remove(position);
      if (wasDamaged) {
        listener.onCleared(position);
        var _ = isClear();
      }
      return wasDamaged;
    });
  }

  public boolean has(long position) {
    return count > 0 && locked(() -> damaged.has(position));
  }

  /** The next damaged record after a position. */
  public OptionalLong after(long position) {
    return locked(() -> damaged.after(position));
  }

  /** The number of damaged records. */
  public long count() {
    return count;
  }

  /** The number of records that were found damaged since the start. */
  public long found() {
    return found.get();
  }

  /** Counts a file or an index that had to be written again from what was left. */
  public void onFileRebuilt() {
    rebuiltFiles.incrementAndGet();
  }

  public long rebuiltFiles() {
    return rebuiltFiles.get();
  }

  /** Adds a record that failed a check, by a caller that does not know whether it is pruned. */
  public void suspect(long position) {
    var _ = locked(() -> suspects.add(position));
  }

  /** Removes and returns the suspects. */
  public PositionSet takeSuspects() {
    return locked(() -> {
      PositionSet taken = suspects;
      suspects = new PositionSet();
      return taken;
    });
  }

  /** Whether there are suspects or unidentified positions to take. */
  public boolean hasFindings() {
    return locked(() -> suspects.size() > 0 || !unidentified.isEmpty());
  }

  /** Adds positions whose records are lost together with their IDs, so that none can be fetched. */
  public void addUnidentified(long after, long through) {
    var _ =
        locked(() -> {
          if (unidentified.size() < MAX_UNIDENTIFIED) {
            return unidentified.add(new Horizon.Range(after, through));
          }
          Horizon.Range last = unidentified.removeLast();
          return unidentified.add(
              new Horizon.Range(Math.min(after, last.after()), Math.max(through, last.through())));
        });
  }

  /** Removes and returns the ranges of {@link #addUnidentified}. */
  public List<Horizon.Range> takeUnidentified() {
    return locked(() -> {
      List<Horizon.Range> taken = List.copyOf(unidentified);
      unidentified.clear();
      return taken;
    });
  }
}
