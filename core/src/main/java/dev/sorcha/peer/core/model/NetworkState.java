package dev.sorcha.peer.core.model;

/** Whether the node takes part in the network, as operators see it. */
public enum NetworkState {
  /** No bootstrap node is configured and no present or former peer is known. This is no fault. */
  STANDALONE,
  /** Present or former peers are known, or some are configured, and none can be reached. */
  OFFLINE,
  /** Some peers are reachable, fewer than the effective minimum. */
  DEGRADED,
  /** At least the effective minimum of peers is reachable. */
  ONLINE
}
