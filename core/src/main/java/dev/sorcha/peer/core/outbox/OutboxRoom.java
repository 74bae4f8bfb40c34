package dev.sorcha.peer.core.outbox;

import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.OutboxUsage;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether a further submission fits into the limits of the outbox. Three rules keep one
 * kind of submission from crowding out the others.
 *
 * <ul>
 *   <li>While several applications are active, the last quarter is only for those with less than an
 *       equal share.
 *   <li>If the node has priority topics, the last sixteenth is only for their envelopes.
 *   <li>An application that is alone may fill the outbox. So an account with next to nothing may
 *       exceed the limits, and all such accounts together by a sixteenth.
 * </ul>
 */
final class OutboxRoom {

  /**
   * The limit for entries in memory, at about 500 bytes each. Only entries that cannot go to the
   * spill come near it, such as those that callers wait for.
   */
  private static final int MAX_IN_MEMORY = 110_000;

  /** Streams wait while this many submissions wait for the disk. The store takes a few more. */
  private static final int MAX_SAVING = 10_000;

  /**
   * Streams wait when this fraction of the outbox is in use, or a third of the window if that is
   * more. By default, so many bodies of 1 KiB fit into the credit of a peer in a network of three.
   * Further ones would be announced and fetched, which costs several times as much as a push.
   */
  private static final int BACKLOG_FRACTION = 8;

  /** The size of an entry that an empty outbox assumes for its capacity. A guess. */
  private static final int ASSUMED_ENTRY_BYTES = 1024;

  /** The outbox reports that it is full once less than this fraction of its bytes is free. */
  private static final int FULL_FRACTION = 256;

  /** An account may exceed the limits while it has at most this fraction of them. A guess. */
  private static final int SMALL_FRACTION = 64;

  private final boolean hasPriorityTopics;

  /** The configured limits. */
  private OutboxConfig whole;

  /** The limits for submissions without priority. */
  private OutboxConfig config;

  private final Entries entries;
  private final DeadLetters dead;
  private final OutboxSpill spill;
  private final Applications applications;

  /** Admitted submissions that are not entries yet. */
  private int reserved;

  private long reservedBytes;

  /** The largest size that was refused for lack of room, until one as large is admitted. */
  private int refusedBytes;

  OutboxRoom(
      OutboxConfig config,
      boolean hasPriorityTopics,
      Entries entries,
      DeadLetters dead,
      OutboxSpill spill,
      Applications applications) {
    this.hasPriorityTopics = hasPriorityTopics;
    this.whole = config;
    this.config = hasPriorityTopics ? config.withoutReserve() : config;
    this.entries = entries;
    this.dead = dead;
    this.spill = spill;
    this.applications = applications;
  }

  void onReconfigured(OutboxConfig changed) {
    whole = changed;
    config = hasPriorityTopics ? changed.withoutReserve() : changed;
  }

  /** Refuses a request that has met a limit. What exceeds the whole outbox is not worth a retry. */
  Report.Refused refusal(TxId id, int sizeBytes, String limit) {
    if (sizeBytes <= config.maxBytes()) {
      refusedBytes = Math.max(refusedBytes, sizeBytes);
      return new Report.Refused(id, Report.Refusal.QUEUE_FULL, limit);
    }
    String detail =
        sizeBytes
            + " bytes (expected: <= "
            + config.maxBytes()
            + ", the size of the outbox); raise Retention.Size";
    return new Report.Refused(id, Report.Refusal.TOO_LARGE, detail);
  }

  /** Notes that an application asks for room, and describes the limit that has none, if any. */
  Optional<String> request(
      TxId id, int sizeBytes, String application, OutboxAccount account, Instant now) {
    applications.onAsked(account, now);
    if (entries.get(id) != null) {
      return Optional.empty();
    }
    boolean isDead = dead.find(id).isPresent();
    OutboxUsage total = new OutboxUsage(counted() + 1L, bytes() + reservedBytes + sizeBytes);
    return limitExceeded(account.hasPriority() ? whole : config, total, isDead)
        .or(() ->
            isDead ? Optional.empty() : shareExceeded(application, account, sizeBytes, total, now))
        .filter(_ -> !mayExceedLimits(account, sizeBytes, total))
        .or(() -> memoryExceeded(account.hasPriority(), sizeBytes));
  }

  private Optional<String> limitExceeded(OutboxConfig limits, OutboxUsage total, boolean isDead) {
    if (total.entries() > limits.entryLimit()) {
      return Optional.of(
          limits.entryLimit() + " transactions wait for peers; try again when some have left");
    }
    if (!isDead && total.bytes() > limits.maxBytes()) {
      return Optional.of(
          (bytes() - dead.bytes())
              + " bytes wait for peers and "
              + dead.bytes()
              + " are dead letters (together at most "
              + limits.maxBytes()
              + "); try again when some have left");
    }
    return Optional.empty();
  }

  private Optional<String> shareExceeded(
      String application, OutboxAccount account, int sizeBytes, OutboxUsage total, Instant now) {
    boolean manyEntries = isInLastQuarter(total.entries(), config.entryLimit());
    boolean manyBytes = isInLastQuarter(total.bytes(), config.maxBytes());
    if (!(manyEntries || manyBytes)
        || !account.isNamed()
        || (account.hasPriority()
            && staysWithin(OutboxConfig.RESERVE_FRACTION, account, sizeBytes))) {
      return Optional.empty();
    }
    OutboxUsage own = applications.totalOf(account);
    long active = applications.countActive(now);
    boolean isOver =
        (manyEntries && own.entries() >= config.entryLimit() / active)
            || (manyBytes && own.bytes() + sizeBytes > config.maxBytes() / active);
    return active > 1 && isOver
        ? Optional.of(
            own.entries()
                + " transactions of '"
                + application
                + "' wait for peers, and the remaining room is for other applications; try again"
                + " when some have left")
        : Optional.empty();
  }

  private static boolean isInLastQuarter(long used, long max) {
    return used > max - max / 4;
  }

  /** With priority topics, other submissions must not, because they would take the reserve. */
  private boolean mayExceedLimits(OutboxAccount account, int sizeBytes, OutboxUsage total) {
    return account.isNamed()
        && staysWithin(SMALL_FRACTION, account, sizeBytes)
        && (hasPriorityTopics ? account.hasPriority() : applications.hasEntriesOfOthers(account))
        && total.entries() <= OutboxConfig.plusReserve(whole.entryLimit())
        && total.bytes() <= OutboxConfig.plusReserve(whole.maxBytes());
  }

  /** Whether an account has at most a fraction of both limits after a further submission. */
  private boolean staysWithin(int fraction, OutboxAccount account, int sizeBytes) {
    OutboxUsage own = applications.usageOf(account);
    return own.entries() < whole.entryLimit() / fraction
        && own.bytes() + sizeBytes <= whole.maxBytes() / fraction;
  }

  private Optional<String> memoryExceeded(boolean hasPriority, int sizeBytes) {
    long maxEntries = hasPriority ? OutboxConfig.plusReserve(MAX_IN_MEMORY) : MAX_IN_MEMORY;
    if (entries.size() + reserved >= maxEntries) {
      return Optional.of(
          maxEntries
              + " transactions that are awaited, retried or resubmitted wait for peers; try again"
              + " when some have left");
    }
    // The publisher limits the bytes of the priority envelopes on their way.
    return !hasPriority && reserved > 0 && reservedBytes + sizeBytes > config.maxSavingBytes()
        ? Optional.of(reservedBytes + " bytes wait for the disk; try again in a moment")
        : Optional.empty();
  }

  /** Holds room for a submission on its way to the disk. */
  void reserve(OutboxAccount account, int sizeBytes) {
    refusedBytes = sizeBytes >= refusedBytes ? 0 : refusedBytes;
    reserved++;
    reservedBytes += sizeBytes;
    applications.add(account, sizeBytes);
  }

  /** Ends a reservation, because the submission becomes an entry or is refused. */
  void unreserve(OutboxAccount account, int sizeBytes) {
    reserved--;
    reservedBytes -= sizeBytes;
    applications.remove(account, sizeBytes);
  }

  /**
   * Whether enough submissions wait to keep the peers busy. More would only take the room of other
   * submitters, and each would need a database row and a read of its body from the disk.
   */
  boolean isBacklogged() {
    return counted() >= Math.max(config.maxInFlight() / 3, usualCapacity() / BACKLOG_FRACTION);
  }

  /** Whether no submission waits for the disk or for its first copy. */
  boolean isIdle() {
    return counted() == 0;
  }

  boolean isHalfFullWithNext() {
    return 2 * (counted() + 1L) >= usualCapacity();
  }

  /** An outbox that keeps up with its submitters stays within the window in memory. */
  private int usualCapacity() {
    return Math.min(config.entryLimit(), OutboxConfig.DEFAULT.window());
  }

  /**
   * Whether more than half of a limit is used, counting a refused submission that may be retried.
   */
  boolean isCrowded() {
    return 2L * (size() + reserved) > config.entryLimit()
        || 2 * (entries.size() + reserved) > MAX_IN_MEMORY
        || bytes() + reservedBytes + refusedBytes > config.maxBytes() / 2;
  }

  boolean isDiskBusy() {
    return reserved >= MAX_SAVING;
  }

  /** The number of entries, in memory and on disk. */
  int size() {
    return entries.size() + spill.size();
  }

  /**
   * The number of entries without a copy at which submissions are refused. If only bytes limit the
   * outbox, further entries are assumed to have the average size of the present ones.
   */
  int capacity() {
    if (config.maxEntries() != OutboxConfig.ANY_NUMBER) {
      return config.maxEntries();
    }
    long averageBytes =
        size() == 0 ? ASSUMED_ENTRY_BYTES : Math.max(1, (bytes() - dead.bytes()) / size());
    long further = Math.clamp((config.maxBytes() - bytes()) / averageBytes, 0, config.entryLimit());
    return Math.clamp(size() - copied() + further, 1, config.entryLimit());
  }

  long capacityBytes() {
    return config.maxBytes();
  }

  boolean isFull() {
    return size() - copied() >= config.entryLimit()
        || config.maxBytes() - bytes() < config.maxBytes() / FULL_FRACTION;
  }

  int freeEntries() {
    return Math.max(0, Math.min(config.entryLimit() - counted(), MAX_IN_MEMORY - entries.size()));
  }

  /** Entries and submissions that count against the limit. */
  private int counted() {
    return size() - copied() + reserved;
  }

  /** Entries that a peer has stored. They do not count against the limit. */
  int copied() {
    return entries.copied() + spill.copied();
  }

  /** The size of all entries and dead letters. */
  long bytes() {
    return entries.bytes() + spill.bytes() + dead.bytes();
  }
}
