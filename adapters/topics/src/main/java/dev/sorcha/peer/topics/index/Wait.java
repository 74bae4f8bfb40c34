package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.order.StrandKey;

/**
 * A strand with waiting envelopes.
 *
 * @param messages the number of messages in them
 * @param progressAt the running time at which the wait began, or an awaited message last arrived
 * @param timerFrom the up-to-date time since which nobody can be asked; otherwise {@link #NO_TIMER}
 * @param releasedThrough the sequence up to which an operator has released the envelopes
 */
public record Wait(
    long id,
    StrandKey strand,
    long messages,
    long progressAt,
    long timerFrom,
    long releasedThrough) {
  public static final long NO_TIMER = -1;

  static Wait of(Row row) {
    return new Wait(
        row.number(0),
        MessageSelection.strandOf(new PeerId(row.text(1)), row.text(2)),
        row.number(3),
        row.number(4),
        row.number(5),
        row.number(6));
  }
}
