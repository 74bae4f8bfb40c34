package dev.sorcha.peer.base.facts;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A named application whose cursor the node keeps. Times are Unix milliseconds.
 *
 * @param acknowledged last acknowledged sequence, or the starting cursor
 * @param lastSeen time of the last new stream or acknowledgement
 * @param suspended whether unacknowledged transactions were pruned or lost; delivery is then paused
 *     until an operator resumes it
 * @param gap range of missed sequences, if there is one
 * @param handled what the workers of a shared subscriber acknowledged beyond the cursor
 * @param prunedAtStart if it started at the oldest stored transaction, the last sequence that was
 *     pruned by then; 0 once it has missed transactions of its own
 * @param topics the messages that it reads, whose positions take the place of sequences; empty if
 *     it reads transactions
 * @param rewind the last time that an operator has set its cursor
 */
public record Subscriber(
    String name,
    long acknowledged,
    long createdAt,
    long lastSeen,
    boolean suspended,
    Optional<Gap> gap,
    Handled handled,
    long prunedAtStart,
    String topics,
    Rewind rewind) {

  /** Whether it reads messages instead of transactions. */
  public boolean readsTopics() {
    return !topics.isEmpty();
  }

  /**
   * Individual acknowledgements: all deliveries up to a sequence, with some exceptions.
   *
   * @param except the deliveries before {@code through} without an acknowledgement, ascending
   */
  public record Handled(long through, List<Long> except) {

    /** No individual acknowledgements. */
    public static final Handled NONE = new Handled(0, List.of());

    /** Copies the list. */
    public Handled {
      except = List.copyOf(except);
    }

    /** Whether this delivery was acknowledged. */
    public boolean contains(long sequence) {
      return sequence <= through && Collections.binarySearch(except, sequence) < 0;
    }
  }

  /**
   * A range of sequences in which some transactions are missing.
   *
   * @param after the range begins after this sequence and ends with {@code through}
   * @param since time of the first suspension
   */
  public record Gap(long after, long through, long since) {}

  /**
   * An operator's request to deliver items again.
   *
   * @param at its time, which is later than that of the subscriber's previous rewind
   * @param through the newest sequence at that time
   */
  public record Rewind(long at, long through) {
    /** The subscriber was never rewound. */
    public static final Rewind NONE = new Rewind(0, 0);

    /**
     * Whether an acknowledgement is for a delivery from before this rewind.
     *
     * @param rewoundAt the mark of that delivery, or 0 for none; empty if the reader does not say
     */
    public boolean outdates(long sequence, OptionalLong rewoundAt) {
      return sequence <= through && rewoundAt.orElse(at) != at;
    }
  }
}
