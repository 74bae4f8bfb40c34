package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * The rules for tables of values. They disregard the order and the gaps of messages, so a replay
 * does no harm.
 *
 * <p>Invariant: a complete table has exactly the values that its origin had at its version.
 */
public final class ValueRule {

  /** The limit for a snapshot. A node with a heap of 128 MiB can write or serve one. */
  public static final int MAX_TABLE_BYTES = 8 << 20;

  /** A request to replace a table holds an object for each key. */
  public static final int MAX_KEYS = 250_000;

  /** The highest version that a caller may name for any table. It leaves room for later writes. */
  public static final long MAX_KNOWN_VERSION = MessageMarks.MAX / 2;

  /** How far a caller's version may be ahead beyond that: the steps of 70,000 forgotten writes. */
  private static final long MAX_VERSION_LEAD = 1L << 32;

  /** It keeps one jump of the clock from carrying a version far ahead. */
  private static final long MAX_VERSION_STEP = 60_000;

  private ValueRule() {}

  /** What a node is to a table. */
  public enum Role {
    /** It publishes changes and repeats. */
    OWNER,
    /** The table is its own, but it publishes nothing, because it may have lost changes. */
    PAUSED,
    READER;

    /** The name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** What a message does to the rows of its table. */
  enum Effect {
    NONE,
    /** Only its keys remain. */
    REPLACE,
    /** It sets and deletes its keys. */
    UPDATE
  }

  static Effect effectOf(Table table, TableMessage message) {
    long base = message.marks().tableBase();
    if (message.isRetired()
        || message.version() > MessageMarks.MAX
        || base < 0
        || base >= message.version()) {
      return Effect.NONE;
    }
    if (startsAfresh(table, message)) {
      return Effect.REPLACE;
    }
    if (compare(message.signer(), message.generation(), table) < 0
        || message.version() < table.version()) {
      return Effect.NONE;
    }
    boolean isNewer = message.version() > table.version();
    if (message.isSnapshot()) {
      boolean isReplayed = table.isDropped() && !isNewer && message.time() <= table.confirmedAt();
      return isReplayed ? Effect.NONE : Effect.REPLACE;
    }
    return isNewer && table.notes().presence() != Table.Presence.REFUSED
        ? Effect.UPDATE
        : Effect.NONE;
  }

  /** Whether a reader that has seen the other state of a table would see it go back. */
  static boolean isOlder(Table table, Table other) {
    int rank = compare(table.signer(), table.generation(), other);
    if (rank != 0) {
      return rank < 0;
    }
    return table.version() == other.version()
        ? other.isComplete() && !table.isComplete() && !table.isDropped()
        : table.version() < other.version();
  }

  /** A newer key outranks every version, because the thief of an old one may have chosen any. */
  static boolean startsAfresh(Table table, TableMessage message) {
    return compare(message.signer(), message.generation(), table) > 0;
  }

  /**
   * Compares the rank of a key with that of a table's signer. The keys of a restored authority
   * share one rank, and versions decide between them.
   */
  static int compare(PeerId key, int generation, Table table) {
    if (!table.isKnown()) {
      return 1;
    }
    return key.equals(table.signer()) ? 0 : Integer.compare(generation, table.generation());
  }

  /**
   * Returns a table after a message that has an effect.
   *
   * @param excess the limit that keeps the rows from taking the message's values, if any
   */
  static Table after(Table table, TableMessage message, Optional<String> excess) {
    boolean isFresh = startsAfresh(table, message);
    boolean continues =
        !isFresh && table.isComplete() && message.marks().tableBase() == table.version();
    boolean storesSnapshot = excess.isEmpty() && message.isSnapshot();
    boolean hasRows = excess.isEmpty() || (!isFresh && table.takesRoom());
    long earlierSnapshotAt = isFresh ? 0 : table.snapshotAt();
    Table.Notes notes = table.notes();
    Table after =
        new Table(
            table.id(),
            message.signer(),
            message.generation(),
            message.version(),
            storesSnapshot || (excess.isEmpty() && continues),
            message.time(),
            storesSnapshot ? message.time() : earlierSnapshotAt,
            table.isClaimed() && !isFresh,
            hasRows ? table.totals() : Table.Totals.NONE,
            new Table.Notes(
                hasRows ? Table.Presence.STORED : Table.Presence.REFUSED,
                notes.application(),
                excess.orElse(storesSnapshot ? "" : notes.excess()),
                message.isSnapshot() ? message.repeatMillis() : notes.repeatMillis()));
    return message.dropsTable() ? after.dropped() : after;
  }

  /** The highest version that a caller may name. It is never below the table's own. */
  static long maxKnownVersion(Table table) {
    long ahead = Math.min(table.version() + MAX_VERSION_LEAD, MessageMarks.MAX / 4 * 3);
    return Math.max(table.version(), Math.max(MAX_KNOWN_VERSION, ahead));
  }

  /**
   * Returns the version of a write, which exceeds all known ones even if the clock is wrong.
   *
   * <p>While the clock is behind, the step depends on the time. With a fixed one, a node that has
   * forgotten a write would give its version to other values. The step is at most half of the time
   * since the last message, so the clock catches up.
   *
   * @param isFresh whether this node's key outranks the table's signer
   */
  static long nextVersion(Table table, boolean isFresh, long knownVersion, long now) {
    long step = Math.max(1, Math.abs(now - table.confirmedAt()) / 2 % MAX_VERSION_STEP);
    long afterOwn = isFresh ? 0 : table.version() + step;
    return Math.max(Math.min(now, MAX_KNOWN_VERSION), Math.max(afterOwn, knownVersion + 1));
  }

  static Role roleOf(Table table, PeerId ownId, PeerId ownKey) {
    if (!table.id().origin().equals(ownId)) {
      return Role.READER;
    }
    return table.isClaimed() && table.isComplete() && table.signer().equals(ownKey)
        ? Role.OWNER
        : Role.PAUSED;
  }

  /** Whether an own table resumes once no member has newer messages of it. */
  static boolean mayResume(Table table, PeerId ownKey) {
    return !table.isClaimed() && table.isComplete() && table.signer().equals(ownKey);
  }

  /**
   * Whether this node was a table's owner until it changed its key. It has then forgotten nothing,
   * unlike a machine that has replaced the owner, and that has no claim.
   */
  static boolean isOfFormerKey(Table table, PeerId ownKey, int generation) {
    return table.isClaimed() && table.isComplete() && compare(ownKey, generation, table) > 0;
  }

  /**
   * Readers expect a repeat after the interval that the last snapshot named, so a longer one takes
   * effect only after that. A clock that was set back must not stop the repeats, so the distance
   * counts both ways.
   *
   * @param interval empty for never
   */
  static boolean isRepeatDue(Table table, Optional<Duration> interval, long now) {
    long age = Math.abs(now - table.snapshotAt());
    long promised = table.notes().repeatMillis();
    return (promised > 0 && age >= promised)
        || interval.filter(it -> age >= it.toMillis()).isPresent();
  }

  /** Whether two of the repeats that the owner has promised are missing. */
  static boolean isOverdue(Table table, long now) {
    long promised = table.notes().repeatMillis();
    return promised > 0 && table.confirmedAt() < now - 2 * promised;
  }

  /** Returns why a table cannot have these rows, if one message may have so many bytes. */
  static Optional<String> tableExcess(Table.Totals totals, long maxMessageBytes) {
    long maxBytes = Math.min(MAX_TABLE_BYTES, maxMessageBytes);
    long bytes = totals.bytes() + TableJson.BRACES_BYTES;
    if (totals.keys() > MAX_KEYS) {
      return Optional.of(
          "table: %d keys (expected: at most %d)".formatted(totals.keys(), MAX_KEYS));
    }
    return bytes > maxBytes
        ? Optional.of("table: %d bytes of JSON (expected: at most %d)".formatted(bytes, maxBytes))
        : Optional.empty();
  }
}
