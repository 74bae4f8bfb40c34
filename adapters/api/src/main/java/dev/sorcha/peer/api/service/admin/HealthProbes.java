package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.MachineRules;
import java.time.Duration;
import java.util.Optional;

/**
 * The node's health for probes. Every method returns at once: a probe must not wait for a stuck
 * loop.
 */
public interface HealthProbes {

  /** Returns the time since the event loop last made progress. */
  Duration loopSilence();

  /** Whether the database writer is running. */
  boolean storeAlive();

  /** Returns the reason for refusing submissions; empty if the node accepts them. */
  Optional<Finding> refusing();

  /**
   * Returns why topics cannot be used now. It affects readiness only if the probe asks for them.
   */
  Optional<Finding> topicsUnready();

  /** Whether the node accepts submissions, which is the result of {@code /readyz}. */
  default boolean isReady() {
    return refusing().isEmpty()
        && MachineRules.loop(loopSilence()).isEmpty()
        && MachineRules.storage(storeAlive()).isEmpty();
  }

  /**
   * Returns the last known number of reachable peers. It affects readiness only if the probe
   * requires a minimum.
   */
  int reachablePeers();

  /** Returns the last known verdict. It is shown, but never affects readiness. */
  HealthVerdict verdict();
}
