package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.NodeCondition;
import java.time.Duration;
import java.time.Instant;

/** Decides which condition a node reports. */
public final class OwnCondition {

  /** The time that the index gets to deliver the end of a backlog. A guess. */
  private static final Duration SETTLING = Duration.ofSeconds(2);

  private boolean canStore = true;
  private boolean canIndex = true;
  private Instant behindUntil = Instant.MIN;
  private Instant cutOffUntil = Instant.MIN;

  public void onStorageChanged(boolean works) {
    canStore = works;
  }

  public void onIndexingChanged(boolean works) {
    canIndex = works;
  }

  /** Notes how this node stands with the other full members at the moment. */
  public void observe(boolean isBehind, boolean isCutOff, Instant now) {
    behindUntil = isBehind ? now.plus(SETTLING) : behindUntil;
    cutOffUntil = isCutOff ? now.plus(SETTLING) : cutOffUntil;
  }

  public NodeCondition at(Instant now) {
    return new NodeCondition(
        !canStore, !canIndex, now.isBefore(behindUntil), now.isBefore(cutOffUntil));
  }
}
