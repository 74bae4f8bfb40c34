package dev.sorcha.peer.node.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.topics.envelope.MessageMarks;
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

  public static final long MAX_ORIGIN_BYTES = 32 << 20;
  public static final long MAX_TOTAL_BYTES = 256 << 20;

  /** What each table counts toward those two beside its values, which limits their number. */
  static final int TABLE_OVERHEAD_BYTES = 4 << 10;

  /** The highest version that a caller may name. It leaves room for all later writes. */
  public static final long MAX_KNOWN_VERSION = MessageMarks.MAX / 2;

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

  /** The bytes of all tables of one origin, and of all origins, with their overhead. */
  record Usage(long originBytes, long totalBytes) {}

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
    if (message.isSnapshot()) {
      return Effect.REPLACE;
    }
    return message.version() > table.version() ? Effect.UPDATE : Effect.NONE;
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
   * @param isStored whether the rows have taken the message's values, which a limit can prevent
   */
  static Table after(Table table, TableMessage message, boolean isStored) {
    boolean isFresh = startsAfresh(table, message);
    boolean continues =
        !isFresh && table.isComplete() && message.marks().tableBase() == table.version();
    long earlierSnapshotAt = isFresh ? 0 : table.snapshotAt();
    return new Table(
        table.id(),
        message.signer(),
        message.generation(),
        message.version(),
        isStored && (message.isSnapshot() || continues),
        message.time(),
        isStored && message.isSnapshot() ? message.time() : earlierSnapshotAt,
        table.isClaimed() && !isFresh,
        table.totals());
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

  /** A clock that was set back must not stop the repeats, so the distance counts both ways. */
  static boolean isRepeatDue(Table table, Duration interval, long now) {
    return Math.abs(now - table.snapshotAt()) >= interval.toMillis();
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

  /** Returns why the tables cannot grow by so many bytes. */
  static Optional<String> usageExcess(Usage usage, long growthBytes) {
    if (usage.originBytes() + growthBytes > MAX_ORIGIN_BYTES) {
      return Optional.of(
          "tables of one origin: %d bytes (expected: at most %d)"
              .formatted(usage.originBytes() + growthBytes, MAX_ORIGIN_BYTES));
    }
    return usage.totalBytes() + growthBytes > MAX_TOTAL_BYTES
        ? Optional.of(
            "tables of all origins: %d bytes (expected: at most %d)"
                .formatted(usage.totalBytes() + growthBytes, MAX_TOTAL_BYTES))
        : Optional.empty();
  }
}
