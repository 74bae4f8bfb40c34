package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.base.memory.ByteBudget;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Bounds the memory that peers occupy by sending or reading slowly: incomplete messages, and
 * messages that wait to be read. Above the limit, the holder with the largest product of bytes and
 * time is evicted. A fast peer may occupy as much, but only briefly.
 *
 * <p>Half of the bytes that wait for the disk also count against the limit, because the default
 * heap cannot hold a full write queue as well. Peers always keep half of the limit.
 */
public final class PeerMemory {

  /** A holder with fewer bytes is not counted, so most messages cost nothing here. */
  public static final int COUNTED = 32 << 10;

  private final ByteBudget budget;
  private final LongSupplier savingBytes;
  private final LongSupplier nanos;

  /** The holders that are counted. Limits for connections and calls bound their number. */
  private final Set<Holder> holders = ConcurrentHashMap.newKeySet();

  /**
   * @param max limit in bytes
   * @param savingBytes bytes that wait for the disk
   */
  public PeerMemory(long max, LongSupplier savingBytes, LongSupplier nanos) {
    this.budget = new ByteBudget(max);
    this.savingBytes = savingBytes;
    this.nanos = nanos;
  }

  /** Bytes that count against the limit. */
  public long held() {
    return budget.held() + Math.min(budget.limit() / 2, savingBytes.getAsLong() / 2);
  }

  /** Whether the bytes that wait for the disk take their whole half of the limit. */
  public boolean isDiskBehind() {
    return savingBytes.getAsLong() >= budget.limit();
  }

  /**
   * Adds a link or a call.
   *
   * @param bytes the bytes that it occupies at present
   * @param end ends it, on any thread
   */
  public Holder holder(LongSupplier bytes, Runnable end) {
    return new Holder(bytes, end);
  }

  /** The memory of one link or call. */
  public final class Holder {

    private final LongSupplier bytes;
    private final Runnable end;
    private final ByteBudget.Lease lease = budget.lease();
    private volatile long since;
    private boolean ended;

    private Holder(LongSupplier bytes, Runnable end) {
      this.bytes = bytes;
      this.end = end;
    }

    /** Counts the bytes again, and evicts holders if the limit is exceeded. */
    public void update() {
      if (lease.bytes() == 0 && bytes.getAsLong() < COUNTED) {
        return;
      }
      count();
      evictWhileOverLimit();
    }

    /**
     * Reads the bytes under the lock, so that the last of several threads counts the last value.
     */
    private synchronized void count() {
      long now = ended ? 0 : bytes.getAsLong();
      now = now < COUNTED ? 0 : now;
      if (lease.bytes() == 0 && now > 0) {
        since = nanos.getAsLong();
        holders.add(this);
      } else if (now == 0) {
        holders.remove(this);
      }
      lease.resize(now);
    }

    /** Bytes times nanoseconds. */
    private double cost() {
      return (double) lease.bytes() * Math.max(1, nanos.getAsLong() - since);
    }

    private void end() {
      synchronized (this) {
        ended = true;
      }
      count();
      end.run();
    }
  }

  private void evictWhileOverLimit() {
    while (held() > budget.limit()) {
      Optional<Holder> worst = holders.stream().max(Comparator.comparingDouble(Holder::cost));
      if (worst.isEmpty()) {
        return;
      }
      worst.get().end();
    }
  }
}
