package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import java.time.Duration;
import java.time.Instant;

/** Decides which condition a node reports. */
public final class OwnCondition {

  /** The time that the index gets to deliver the end of a backlog. A guess. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private boolean canStore = true;
  private boolean canIndex = true;
  private OptionalInstant behindUntil = OptionalInstant.NONE;
  private OptionalInstant cutOffUntil = OptionalInstant.NONE;

  public void onStorageChanged(boolean works) {
    canStore = works;
  }

  public void onIndexingChanged(boolean works) {
    canIndex = works;
  }

  /** Notes how this node stands with the other full members at the moment. */
  public void observe(boolean isBehind, boolean isCutOff, Instant now) {
    behindUntil = isBehind ? OptionalInstant.of(now.plus(SETTLING)) : behindUntil;
    cutOffUntil = isCutOff ? OptionalInstant.of(now.plus(SETTLING)) : cutOffUntil;
  }

  public NodeCondition at(Instant now) {
    return new NodeCondition(
        !canStore, !canIndex, behindUntil.isAfter(now), cutOffUntil.isAfter(now));
  }
}
