package dev.sorcha.peer.topics.order;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The status of one key along this node's log. Signed times count only in a grace period, because a
 * thief chooses them.
 *
 * @param initial the status before the first transition
 * @param transitions the oldest first
 * @param grace present if the node could still lack genuine messages when it learned of the
 *     retirement
 */
public record KeyValidity(KeyStatus initial, List<Transition> transitions, Optional<Grace> grace) {
  public static final KeyValidity VALID = new KeyValidity(KeyStatus.VALID, List.of());
  public static final KeyValidity UNKNOWN = new KeyValidity(KeyStatus.UNKNOWN, List.of());

  /** The status before the oldest of these is unknown. */
  private static final int MAX_TRANSITIONS = 32;

  /**
   * A status that holds after a sequence of the log.
   *
   * @param since it also holds for what arrived from this time on, in Unix milliseconds. That
   *     serves where the sequence was noted too late
   */
  public record Transition(long afterSequence, long since, KeyStatus status) {}

  /**
   * The messages of a retired key that count as {@link KeyStatus#FORMER}.
   *
   * @param signedBefore the time of the retirement, in Unix milliseconds
   * @param throughSequence where the log ended when the node had caught up; the largest number
   *     until then
   */
  public record Grace(long signedBefore, long throughSequence) {}

  public KeyValidity {
    transitions = List.copyOf(transitions);
  }

  public KeyValidity(KeyStatus initial, List<Transition> transitions) {
    this(initial, transitions, Optional.empty());
  }

  /** The status for the envelope that has this sequence, time of arrival and signed time. */
  public KeyStatus at(long sequence, long receivedAt, long signedAt) {
    KeyStatus status = at(sequence, receivedAt);
    boolean isSpared =
        grace
            .filter(it -> sequence <= it.throughSequence() && signedAt < it.signedBefore())
            .isPresent();
    return status == KeyStatus.RETIRED && isSpared ? KeyStatus.FORMER : status;
  }

  /** The status for a sequence and time of arrival, without the grace period. */
  public KeyStatus at(long sequence, long receivedAt) {
    for (Transition transition : transitions.reversed()) {
      if (sequence > transition.afterSequence() || receivedAt >= transition.since()) {
        return transition.status();
      }
    }
    return initial;
  }

  /** The status for whatever arrives next. */
  public KeyStatus current() {
    return transitions.isEmpty() ? initial : transitions.getLast().status();
  }

  /** Continues with a status after a sequence. */
  public KeyValidity then(long afterSequence, KeyStatus status) {
    if (status == current()) {
      return this;
    }
    List<Transition> all = new ArrayList<>(transitions);
    all.add(new Transition(afterSequence, Long.MAX_VALUE, status));
    return all.size() > MAX_TRANSITIONS
        ? new KeyValidity(KeyStatus.UNKNOWN, all.subList(1, all.size()))
        : new KeyValidity(initial, all);
  }
}
