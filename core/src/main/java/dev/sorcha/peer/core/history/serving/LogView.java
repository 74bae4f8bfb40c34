package dev.sorcha.peer.core.history.serving;

import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The log of this node, as {@link LogListing} reads it. An adapter implements it, and calls the
 * listing on a thread that may wait for the disk.
 */
public interface LogView {

  /**
   * When a transaction reached the network, as far as this node knows.
   *
   * @param storedAt when this node stored it
   * @param firstSeen the same, or the time at which its source did if this node fetched it late
   * @param lateSource that source
   */
  record Arrival(Instant storedAt, Instant firstSeen, Optional<PeerId> lateSource) {}

  /**
   * A start of this node.
   *
   * @param position where its log ended then
   * @param pause the time since the previous run's last record, or since that run's start if it has
   *     none; negative if the clock was set back
   */
  record Start(long position, Duration pause) {}

  /**
   * A return of this node to a backup or snapshot.
   *
   * @param through the records that it has undone lay at or before this position
   */
  record Restore(long through, Instant at) {}

  /** The current run of this node. */
  long run();

  /** The latest starts of this node, oldest first. */
  List<Start> starts();

  Optional<Restore> latestRestore();

  /**
   * Returns the position up to which the log is still the one that a cursor was taken in; empty if
   * the cursor belongs to another history of the data folder.
   */
  OptionalLong resolve(LogPosition cursor);

  /** The newest position that the node may have assigned. */
  long last();

  /** The position up to which IDs are forgotten; 0 if none is. */
  long forgottenThrough();

  /** No record after this position was fetched late. */
  long lateThrough();

  /** The next records whose IDs are remembered. */
  List<HistoryPage.Entry> after(long position, int limit);

  /** The number of records after a position. */
  long countAfter(long position);

  /** The arrival of the record at a position; empty if damage has made it unknown. */
  Optional<Arrival> arrivalAt(long position);

  /**
   * Whether a record was imported as history without a date. It is offered only to those that want
   * it all.
   */
  boolean isWithheld(long position);
}
