package dev.sorcha.peer.core.boundary;

/**
 * The reasons why a node that answers pings may still make no progress.
 *
 * @param cannotStore whether its disk is low or has failed
 * @param cannotIndex whether its topic index has failed or is being rebuilt
 * @param isBehind whether it has yet to catch up with a linked member
 * @param isCutOff whether the member list has other full members, and it reaches none of them
 */
public record NodeCondition(
    boolean cannotStore, boolean cannotIndex, boolean isBehind, boolean isCutOff) {

  public static final NodeCondition CURRENT = new NodeCondition(false, false, false, false);

  /** Whether the node knows of no reason why its index should lack a message. */
  public boolean isCurrent() {
    return !isStale() && !isCutOff;
  }

  /** Whether its index lags. Being cut off does not prove that, because the others may be off. */
  public boolean isStale() {
    return cannotStore || cannotIndex || isBehind;
  }

  /** The part that concerns peers other than leaves, which read the log rather than the index. */
  public NodeCondition storageOnly() {
    return new NodeCondition(cannotStore, false, false, false);
  }
}
