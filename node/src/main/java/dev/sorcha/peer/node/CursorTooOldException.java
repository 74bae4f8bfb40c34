package dev.sorcha.peer.node;

import dev.sorcha.peer.node.facts.Gap;

/**
 * Deliveries after the cursor were pruned or are lost. An application that accepts the gap
 * continues at {@link #oldestCursor}.
 */
public final class CursorTooOldException extends Exception {

  private static final long serialVersionUID = 1L;

  private final long after;
  private final long oldestCursor;
  private final Gap.Cause cause;

  CursorTooOldException(long cursor, Gap gap) {
    super(
        "cursor: "
            + cursor
            + " (expected: >= "
            + gap.through()
            + "); "
            + (gap.cause() == Gap.Cause.PRUNED
                ? "older transactions were pruned"
                : gap.describe()));
    this.after = gap.after();
    this.oldestCursor = gap.through();
    this.cause = gap.cause();
  }

  /** Returns the missing sequences and the reason. */
  public Gap gap() {
    return new Gap(after, oldestCursor, cause);
  }

  /** Returns the cursor after the gap. */
  public long oldestCursor() {
    return oldestCursor;
  }
}
