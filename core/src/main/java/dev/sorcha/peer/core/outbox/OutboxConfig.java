package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.model.Check;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;

/**
 * Limits and pace of the outbox.
 *
 * @param maxEntries limit for entries that no peer has stored; further submissions are refused;
 *     default 10,000 (the original's MaxQueueSize)
 * @param maxBytes limit for the bytes of entries and dead letters, neither of which may be pruned;
 *     default 512 MiB, half of the store
 * @param maxSavingBytes limit for submissions on their way to the disk; default 32 MiB, the size of
 *     the store's queue
 * @param custodyPeers peers that must hold a copy on disk, or all known peers if fewer; default 2
 * @param maxInFlight limit for entries announced and not acknowledged; less than one peer may
 *     announce, so that no announcement is ignored; default 4,000
 * @param maxInFlightBytes limit for their bytes, and the same again for bodies above 1 MiB; default
 *     16 MiB, a guess: four minutes of the slowest peer
 * @param attempts failed attempts after which an entry becomes a dead letter; default 5
 * @param attemptTime time for a notified peer to take custody, plus the time that the bytes in
 *     flight need at 64 KiB/s; default 30 s, six pings, so that a dead link is recognised
 * @param nudges times within an attempt at which some peers are notified again, in case they
 *     ignored or dropped the first announcement; defaults 1 s, 5 s, 15 s (the last one is longer
 *     than a peer remembers an announcement that was not served)
 * @param pauses pauses after each attempt, the last one repeating; each varies by up to a fifth;
 *     defaults 5 s, 30 s, 2 min, 10 min
 * @param echoPatience longest wait of an entry in custody for a sign that it spreads; default 60 s,
 *     a guess
 * @param maxDead limit for dead letters; beyond it failed entries stay in the outbox; default
 *     10,000
 * @param maxDeadBytes limit for their bytes; default 256 MiB
 * @param receipts transactions that left the outbox and whose status is remembered; default 4,096,
 *     a guess: 1 KiB each with ten peers
 */
@RecordBuilder
public record OutboxConfig(
    int maxEntries,
    long maxBytes,
    long maxSavingBytes,
    int custodyPeers,
    int maxInFlight,
    long maxInFlightBytes,
    int attempts,
    Duration attemptTime,
    List<Duration> nudges,
    List<Duration> pauses,
    Duration echoPatience,
    int maxDead,
    long maxDeadBytes,
    int receipts)
    implements OutboxConfigBuilder.With {

  /** A value of {@code maxEntries} that leaves the limit to the size of the store. */
  public static final int ANY_NUMBER = Integer.MAX_VALUE;

  /** Even the smallest entry takes about this much space, with its record and its index. */
  private static final int MIN_ENTRY_BYTES = 128;

  /** Keeps all counts far from an overflow. */
  private static final int MAX_ENTRIES = 100_000_000;

  /** Each reserve is this fraction of its limit. A guess. */
  static final int RESERVE_FRACTION = 16;

  /** The defaults. */
  public static final OutboxConfig DEFAULT =
      new OutboxConfig(
          10_000,
          512L << 20,
          32L << 20,
          2,
          4_000,
          16L << 20,
          5,
          Duration.ofSeconds(30),
          List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(15)),
          List.of(
              Duration.ofSeconds(5),
              Duration.ofSeconds(30),
              Duration.ofMinutes(2),
              Duration.ofMinutes(10)),
          Duration.ofSeconds(60),
          10_000,
          256L << 20,
          4_096);

  public OutboxConfig {
    nudges = List.copyOf(nudges);
    pauses = List.copyOf(pauses);
    Check.atLeast("maxEntries", maxEntries, 1);
    Check.atLeast("maxBytes", maxBytes, 1);
    Check.atLeast("maxSavingBytes", maxSavingBytes, 1);
    Check.atLeast("custodyPeers", custodyPeers, 1);
    Check.atLeast("maxInFlight", maxInFlight, 1);
    Check.atLeast("maxInFlightBytes", maxInFlightBytes, 1);
    Check.atLeast("attempts", attempts, 1);
    Check.atLeast("maxDead", maxDead, 0);
    Check.atLeast("maxDeadBytes", maxDeadBytes, 0);
    Check.atLeast("receipts", receipts, 0);
    Check.positive("attemptTime", attemptTime);
    if (pauses.isEmpty()) {
      throw new IllegalArgumentException("pauses: empty (expected: at least one)");
    }
  }

  /** Returns a copy with these limits for the outbox. */
  public OutboxConfig withBounds(int entries, long bytes) {
    return withMaxEntries(entries).withMaxBytes(bytes);
  }

  /**
   * Returns a copy for a store that gives the outbox this much space. It replaces the default of
   * {@code maxBytes}.
   */
  public OutboxConfig fittedTo(long storeBytes) {
    return maxBytes == DEFAULT.maxBytes ? withMaxBytes(storeBytes) : this;
  }

  /**
   * Returns {@code maxEntries}, or for {@link #ANY_NUMBER} the most that {@code maxBytes} can hold.
   */
  int entryLimit() {
    return maxEntries == ANY_NUMBER
        ? Math.clamp(maxBytes / MIN_ENTRY_BYTES, 1, MAX_ENTRIES)
        : maxEntries;
  }

  /** Returns the limits that are left beside the reserve for priority envelopes. */
  OutboxConfig withoutReserve() {
    return withBounds(
        maxEntries == ANY_NUMBER ? ANY_NUMBER : (int) minusReserve(maxEntries),
        minusReserve(maxBytes));
  }

  private static long minusReserve(long limit) {
    return Math.max(1, limit - Math.ceilDiv(limit, RESERVE_FRACTION));
  }

  /**
   * Returns a limit with the reserve beyond it, which is for those whom others have crowded out.
   */
  public static long plusReserve(long limit) {
    return limit + Math.min(limit / RESERVE_FRACTION, Long.MAX_VALUE - limit);
  }

  /** Returns a copy with these limits for entries in flight. */
  public OutboxConfig withWindow(int entries, long bytes) {
    return withMaxInFlight(entries).withMaxInFlightBytes(bytes);
  }

  /**
   * Returns the size of the window in memory, by default 10,000 entries that no peer has stored.
   * Entries that need further copies have another one. The rest of the outbox is only on disk.
   */
  public int window() {
    return (int) Math.min(Integer.MAX_VALUE, maxInFlight * 5L / 2);
  }
}
