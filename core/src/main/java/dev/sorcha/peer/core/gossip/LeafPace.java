package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Instant;
import java.util.LinkedHashMap;

/**
 * Limits the requests to each leaf: their number, because each body costs the event loop a
 * signature check, and their bytes, if the operator has set a rate or the leaf floods. A new link
 * does not end a wait.
 */
final class LeafPace {
  private static final int MAX_PER_SECOND = 250;

  /** Retention also limits the number of records, so a tiny envelope counts as this size. */
  private static final int MIN_BYTES = 1_024;

  /** Sixteen times the leaves that a hub takes. The one that was asked longest ago is forgotten. */
  private static final int MAX_LEAVES = 4_096;

  private final LinkedHashMap<PeerId, Use> uses = new LinkedHashMap<>();

  private static final class Use {
    Instant secondEndsAt = Instant.MIN;
    int asked;

    /** When the bytes so far would have arrived at the permitted rate. */
    Instant paidAt = Instant.MIN;

    /** The same for hinted bodies alone, at their share of both limits. */
    Instant hintsPaidAt = Instant.MIN;

    /** The lower rate of a flooding leaf has its own account, which ends with the flood. */
    long slowBytesPerSecond;

    Instant slowUntil = Instant.MIN;
    Instant slowPaidAt = Instant.MIN;
  }

  /** Counts a request. A rate of zero is no limit. */
  void onAsked(PeerId leaf, long announcedBytes, long bytesPerSecond, Instant now) {
    Use use = useOf(leaf);
    if (!now.isBefore(use.secondEndsAt)) {
      use.secondEndsAt = now.plusSeconds(1);
      use.asked = 0;
    }
    use.asked++;
    charge(leaf, Math.max(MIN_BYTES, announcedBytes), bytesPerSecond, now);
  }

  /**
   * Counts the request for a hinted body, unless those have used up half of either limit. It does
   * not wait for other bodies to be paid for, but delays the next ones.
   */
  boolean takeForHint(PeerId leaf, long bytes, long bytesPerSecond, Instant now) {
    Use use = useOf(leaf);
    if (use.hintsPaidAt.isAfter(now)) {
      return false;
    }
    long nanos =
        bytesPerSecond == 0 ? 0 : Math.max(MIN_BYTES, bytes) * 1_000_000_000L / bytesPerSecond;
    use.hintsPaidAt =
        Times.later(use.hintsPaidAt, now.minusSeconds(1))
            .plusNanos(2 * Math.max(nanos, 1_000_000_000L / MAX_PER_SECOND));
    onAsked(leaf, bytes, bytesPerSecond, now);
    return true;
  }

  /** Sets a further rate until a time. Hinted bodies do not wait for it. */
  void slow(PeerId leaf, long bytesPerSecond, Instant until, Instant now) {
    Use use = useOf(leaf);
    use.slowPaidAt = use.slowUntil.isAfter(now) ? use.slowPaidAt : now;
    use.slowBytesPerSecond = bytesPerSecond;
    use.slowUntil = until;
  }

  /** Counts bytes. An idle leaf saves up those of one second. */
  void charge(PeerId leaf, long bytes, long bytesPerSecond, Instant now) {
    Use use = useOf(leaf);
    if (bytesPerSecond > 0) {
      use.paidAt = paid(use.paidAt, bytes, bytesPerSecond, now);
    }
    if (use.slowUntil.isAfter(now)) {
      use.slowPaidAt = paid(use.slowPaidAt, bytes, use.slowBytesPerSecond, now);
    }
  }

  private static Instant paid(Instant before, long bytes, long bytesPerSecond, Instant now) {
    return Times.later(before, now.minusSeconds(1))
        .plusNanos(bytes * 1_000_000_000L / bytesPerSecond);
  }

  /** The earliest time of the next request, which may be in the past. */
  Instant nextRequestAt(PeerId leaf) {
    Use use = uses.get(leaf);
    if (use == null) {
      return Instant.MIN;
    }
    Instant slowed = use.slowPaidAt.isBefore(use.slowUntil) ? use.slowPaidAt : use.slowUntil;
    Instant paidAt = Times.later(use.paidAt, slowed);
    return use.asked < MAX_PER_SECOND ? paidAt : Times.later(paidAt, use.secondEndsAt);
  }

  private Use useOf(PeerId leaf) {
    Use use = uses.computeIfAbsent(leaf, _ -> new Use());
    uses.putLast(leaf, use);
    if (uses.size() > MAX_LEAVES) {
      uses.pollFirstEntry();
    }
    return use;
  }
}
