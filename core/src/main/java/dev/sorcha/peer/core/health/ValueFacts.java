package dev.sorcha.peer.core.health;

import java.util.List;
import java.util.Optional;

/**
 * The state of a node's tables of values.
 *
 * @param paused its own tables that it does not publish
 * @param copies what is wrong with its copies of other origins' tables
 * @param unrepeated some of its own tables whose repeat was refused
 * @param problem why the tables do not follow the messages; empty if they do
 */
public record ValueFacts(
    List<Paused> paused, Copies copies, List<Problem> unrepeated, String problem) {

  /** The facts of a node that keeps no tables. */
  public static final ValueFacts NONE = new ValueFacts(List.of(), Copies.NONE, List.of(), "");

  /**
   * The copies that have each problem, if there are any.
   *
   * @param overdue those that lack two repeats although their owner should be within reach
   */
  public record Copies(
      Optional<Affected> oversized, Optional<Affected> incomplete, Optional<Affected> overdue) {
    public static final Copies NONE =
        new Copies(Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** A number of tables with the same kind of problem. */
  public record Affected(Problem first, int count) {}

  /**
   * A paused table. If it waits for no member, only {@code values replace} resumes it.
   *
   * @param uncompared the names of the members that it has yet to be compared with
   * @param ahead those of the members that have messages of it which this node lacks
   */
  public record Paused(String topic, List<String> uncompared, List<String> ahead) {}

  /**
   * What is wrong with one table.
   *
   * @param origin its name, or the start of its ID
   */
  public record Problem(String topic, String origin, String detail) {}
}
