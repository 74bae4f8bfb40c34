package dev.sorcha.peer.core.health;

import java.util.List;

/**
 * The state of a node's tables of values.
 *
 * @param paused its own tables that it does not publish
 * @param oversized some tables that have met a limit
 * @param unrepeated some of its own tables whose repeat was refused
 * @param problem why the tables do not follow the messages; empty if they do
 */
public record ValueFacts(
    List<Paused> paused, List<Problem> oversized, List<Problem> unrepeated, String problem) {

  /** The facts of a node that keeps no tables. */
  public static final ValueFacts NONE = new ValueFacts(List.of(), List.of(), List.of(), "");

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
