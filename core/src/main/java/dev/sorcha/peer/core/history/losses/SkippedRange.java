package dev.sorcha.peer.core.history.losses;

import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records of a log that this node passes without comparing their IDs: the log has forgotten them,
 * they are older than this node could recognise, or a neighbour that it relies on lacks them.
 *
 * @param through the last position concerned
 * @param storedBy the log had all of them by this time
 * @param copy present if they are late copies of records in another log
 */
public record SkippedRange(PeerId log, LogPosition through, Instant storedBy, Optional<Copy> copy) {

  /**
   * The originals of late copies.
   *
   * @param through the last position of the originals; 0 if the log does not know it, as for
   *     imports
   * @param firstSeen when the newest of the records reached the network
   */
  public record Copy(PeerId source, long through, Instant firstSeen) {

    private Copy extendedBy(Copy next) {
      return new Copy(
          source, Math.max(through, next.through), Times.later(firstSeen, next.firstSeen));
    }
  }

  public SkippedRange(PeerId log, LogPosition through, Instant storedBy) {
    this(log, through, storedBy, Optional.empty());
  }

  public boolean hasCopy(Predicate<Copy> condition) {
    return copy.filter(condition).isPresent();
  }

  public SkippedRange withoutCopy() {
    return new SkippedRange(log, through, storedBy);
  }

  /** The time by which all the records had reached the network. */
  public Instant spreadBy() {
    return copy.map(Copy::firstSeen).orElse(storedBy);
  }

  /** Returns a range that also includes a later one of the same log and source. */
  SkippedRange extendedBy(SkippedRange next) {
    return new SkippedRange(
        log,
        next.through.position() >= through.position() ? next.through : through,
        Times.later(storedBy, next.storedBy),
        copy.flatMap(it -> next.copy.map(it::extendedBy)));
  }
}
