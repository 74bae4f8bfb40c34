package dev.sorcha.peer.core.boundary;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How far back the log of this node recognises duplicates.
 *
 * @param end the newest position
 * @param recentFrom a cursor that was taken while the log ended here or later leads to nothing that
 *     the node has forgotten
 * @param horizon empty if the node is far from forgetting anything
 * @param forgottenThrough the position up to which the log has no IDs
 * @param capacity the number of IDs that the log always remembers
 * @param displaced the number of further IDs that the store keeps for {@link IdHolds}
 * @param pruned what an archive has yet to get back; nothing on any other node
 */
public record LogMemory(
    long end,
    long recentFrom,
    Optional<Horizon> horizon,
    long forgottenThrough,
    long capacity,
    long displaced,
    Pruned pruned) {

  /** What an archive had pruned before it became one. */
  public enum Pruned {
    /** Nothing, or it has all of it again. */
    NOTHING,
    /** It has the body of every ID that it remembers, but has forgotten some. */
    IDS,
    /** It lacks the body of an ID that it remembers. */
    BODIES
  }

  /**
   * The times of the oldest records that the node remembers.
   *
   * @param stored it recognises everything that reached the network after this time
   * @param firstSeen earlier if it has fetched some of them late. It then recognises only a part of
   *     what lies between
   * @param recent it recognises everything that a neighbour has stored after this time, unless that
   *     is marked as late
   */
  public record Horizon(Instant stored, Instant firstSeen, Instant recent) {}

  public static final LogMemory EMPTY = new LogMemory(0, 0, Optional.empty());

  /** The memory of a node that is no archive. */
  public LogMemory(
      long end,
      long recentFrom,
      Optional<Horizon> horizon,
      long forgottenThrough,
      long capacity,
      long displaced) {
    this(end, recentFrom, horizon, forgottenThrough, capacity, displaced, Pruned.NOTHING);
  }

  /** An archive wants back whatever it has forgotten, so it has no horizon. */
  public static LogMemory ofArchive(long end, long capacity, Pruned pruned) {
    return new LogMemory(end, 0, Optional.empty(), 0, capacity, 0, pruned);
  }

  /** The memory of a log without a limit. */
  public LogMemory(long end, long recentFrom, Optional<Horizon> horizon) {
    this(end, recentFrom, horizon, 0, Long.MAX_VALUE, 0);
  }

  /**
   * Whether old transactions may have displaced newer ones, which neighbours still take for recent.
   * Only a cursor then tells which of those this node has had.
   */
  public boolean beginsWithBacklog() {
    return forgottenThrough > 0
        && horizon.filter(it -> it.firstSeen().isBefore(it.stored())).isPresent();
  }

  /** The same memory by a clock that is this far behind the one that dates the records. */
  public LogMemory byClockBehind(Duration lag) {
    Optional<Horizon> shifted =
        horizon.map(it ->
            new Horizon(it.stored().minus(lag), it.firstSeen().minus(lag), it.recent().minus(lag)));
    return new LogMemory(end, recentFrom, shifted, forgottenThrough, capacity, displaced, pruned);
  }

  public LogMemory withDisplaced(long count) {
    return new LogMemory(end, recentFrom, horizon, forgottenThrough, capacity, count, pruned);
  }

  /** The number of IDs that the log may forget during a read. */
  public long reserve() {
    return reserveOf(capacity);
  }

  public static long reserveOf(long capacity) {
    return capacity / 10;
  }
}
