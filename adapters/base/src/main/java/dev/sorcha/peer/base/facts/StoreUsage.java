package dev.sorcha.peer.base.facts;

import java.time.Duration;
import java.util.Optional;

/**
 * What the store keeps, and how far it has checked that. Times are Unix milliseconds.
 *
 * @param fileBytes size of the node's files
 * @param transactions number of stored bodies
 * @param limits empty for an archive, which prunes nothing
 * @param completeSince arrival of the oldest transaction from which on nothing is pruned; empty if
 *     there is none
 * @param lastPruning the cause of the last pruning since the start
 * @param rebuiltFiles damaged files that were written again since the start
 */
public record StoreUsage(
    long fileBytes,
    long transactions,
    Optional<Limits> limits,
    Optional<Long> completeSince,
    PruningCause lastPruning,
    ScrubStatus scrub,
    long rebuiltFiles) {

  /**
   * The limits for the transactions of peers.
   *
   * @param maxBytes the lower of their own limit and the limit of the whole store
   */
  public record Limits(Duration age, long maxBytes) {}

  /** The limit that made the store prune transactions. */
  public enum PruningCause {
    NONE,
    AGE,
    SIZE,
    COUNT,
    DISK
  }

  /**
   * The state of the scrub, which checks the whole log in the background.
   *
   * @param passes complete passes since the start
   * @param running whether a pass is in progress
   * @param progress the share of the log that is behind the current pass, 0 to 1
   */
  public record ScrubStatus(
      long passes, boolean running, double progress, Optional<Long> lastCompleted) {}
}
