package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.base.facts.Gap;
import java.util.Optional;

/**
 * A row that its reader does not get.
 *
 * @param gap what the reader must learn nevertheless
 */
public record Withheld(long sequence, boolean isExpired, Optional<Gap> gap) {

  /**
   * The messages that it names as missing become a gap, because only it could name them. So does a
   * marker.
   */
  public static Withheld of(OpenedMessage message, Gate.Reason reason) {
    long position = message.row().sequence();
    Optional<Gap> gap = message.row().gap();
    boolean isMarker = reason == Gate.Reason.TOO_LARGE;
    if (isMarker || !message.missing().isEmpty()) {
      Gap missing =
          new Gap(position - 1, position, isMarker ? Gap.Cause.TOO_LARGE : Gap.Cause.ABSENT);
      gap = Optional.of(gap.map(it -> it.span(missing)).orElse(missing));
    }
    return new Withheld(position, reason == Gate.Reason.EXPIRED, gap);
  }
}
