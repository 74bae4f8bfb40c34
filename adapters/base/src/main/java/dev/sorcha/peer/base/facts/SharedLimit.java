package dev.sorcha.peer.base.facts;

import java.util.Map;

/**
 * A limit that one application cannot use up for the others. Each may fill the common room, and has
 * a share that neither depends on that room nor takes any of it from the others.
 *
 * @param common the room that goes to whoever asks first
 * @param share what an application can have although the common room is full
 * @param operatorReserve further room, which only operators get
 */
public record SharedLimit(long common, long share, long operatorReserve) {
  /** The number of whole shares that fit on top of the common room. */
  private static final int RESERVED_SHARES = 4;

  /** The limit for everything, with all reserves. */
  public long max() {
    return common + RESERVED_SHARES * share + operatorReserve;
  }

  /** Whether a caller may take more, given what each application uses. */
  public boolean admits(ShareOwner caller, Map<String, Long> used) {
    return admits(caller, used, used.values().stream().mapToLong(Long::longValue).sum());
  }

  /** The same for things that several applications can hold, so that the total is not their sum. */
  public boolean admits(ShareOwner caller, Map<String, Long> used, long total) {
    long own = used.getOrDefault(caller.name(), 0L);
    long othersBeyondShares =
        used.values().stream().mapToLong(this::beyondShare).sum() - beyondShare(own);
    if (total >= max() - operatorReserve) {
      return caller.isOperator() && own < share && total < max();
    }
    return total < common || own < share || own + othersBeyondShares < common;
  }

  private long beyondShare(long amount) {
    return Math.max(0, amount - share);
  }
}
