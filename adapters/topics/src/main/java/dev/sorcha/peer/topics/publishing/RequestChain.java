package dev.sorcha.peer.topics.publishing;

/**
 * Requests that must keep their order although the caller does not wait for each. After one has
 * failed, no later one is published, because its retry would overtake it.
 */
public final class RequestChain {

  private volatile boolean isBroken;

  /** Lets no further request of this chain be published. */
  public void fail() {
    isBroken = true;
  }

  boolean isBroken() {
    return isBroken;
  }
}
