package dev.sorcha.peer.base.lifecycle;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.loop.NodeClock;
import java.time.InstantSource;

/**
 * What every module receives when a node starts.
 *
 * @param settings the settings at the start, which a reload does not change
 * @param clock the node's monotonic clock, for intervals
 * @param mailbox queues inputs for the core, even before the core runs
 * @param stop ends or restarts the node
 * @param parts a module adds what it opens here, and the node closes it in reverse order
 * @param log receives the result of each stage
 */
public record StartContext(
    NodeSettings settings,
    NodeClock clock,
    Mailbox mailbox,
    StopSignal stop,
    OpenParts parts,
    StageLog log) {

  /** The clock for certificates, invitations and other dates that machines share. */
  public InstantSource wallClock() {
    return clock.wall();
  }
}
