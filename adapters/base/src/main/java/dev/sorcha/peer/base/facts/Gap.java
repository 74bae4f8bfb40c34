package dev.sorcha.peer.base.facts;

import java.util.Locale;
import java.util.Optional;

/**
 * A place in the node's delivery order where an application misses transactions, or may miss some.
 *
 * @param after the last sequence before the gap
 * @param through the last sequence of the gap. It equals {@code after} if the node never assigned
 *     sequences to the missing transactions
 */
public record Gap(long after, long through, Cause cause) {

  /** Why transactions are missing. */
  public enum Cause {
    /** The node deleted them to stay within its retention limits. */
    PRUNED(true),
    /** Their records are damaged, and no peer has restored them. */
    DAMAGED(true),
    /** The node assigned these sequences, but its log is new or an old copy. */
    LOST(true),
    /** The node was restored from a backup, which lacks whatever arrived after it was written. */
    RESTORED(false),
    /**
     * The node was away or behind for longer than its peers keep transactions, or a peer has passed
     * on a gap.
     */
    ABSENT(false),
    /** A peer announced a transaction above this node's size limit. */
    TOO_LARGE(false);

    private final boolean isCertain;

    Cause(boolean isCertain) {
      this.isCertain = isCertain;
    }

    /**
     * Whether transactions are known to be missing. Readers stop at such a gap until they accept
     * it. They pass the other kinds, and learn of them with the next delivery.
     */
    public boolean isCertain() {
      return isCertain;
    }

    /** Returns the name that the APIs use. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Checks the range. */
  public Gap {
    if (after < 0 || through < after) {
      throw new IllegalArgumentException(
          "gap: after " + after + ", through " + through + " (expected: 0 <= after <= through)");
    }
  }

  /** Returns the range that covers both gaps. A certain cause wins over an uncertain one. */
  public Gap span(Gap other) {
    return new Gap(
        Math.min(after, other.after),
        Math.max(through, other.through),
        cause.isCertain() || !other.cause.isCertain() ? cause : other.cause);
  }

  /** Returns the part after a cursor that lies inside the gap; empty for one at either end. */
  public Optional<Gap> restAfter(long cursor) {
    return after < cursor && cursor < through
        ? Optional.of(new Gap(cursor, through, cause))
        : Optional.empty();
  }

  /** Describes the gap in one clause for people. */
  public String describe() {
    String range =
        through == after + 1
            ? "sequence " + through + " is"
            : "sequences " + (after + 1) + " to " + through + " are";
    return switch (cause) {
      case PRUNED -> range + " missing because of pruning";
      case DAMAGED -> range + " missing because of damage to the log";
      case LOST -> range + " missing because the log was lost or replaced by an old copy";
      case RESTORED ->
          "transactions after sequence " + after + " may be missing because of a restore";
      case ABSENT ->
          "transactions after sequence "
              + after
              + " may be missing because of a gap in a peer's history";
      case TOO_LARGE ->
          "a transaction after sequence " + after + " may be missing because it is too large";
    };
  }
}
