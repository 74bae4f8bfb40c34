package dev.sorcha.peer.core.health;

import java.util.List;

/**
 * The state of a node's tables of values.
 *
 * @param ownName what other nodes call this one as an origin
 * @param paused the topics of its own tables that wait for {@code values replace}
 * @param oversized some tables that have met a limit
 * @param unrepeated some of its own tables whose repeat was refused
 * @param problem why the tables do not follow the messages; empty if they do
 */
public record ValueFacts(
    String ownName,
    List<String> paused,
    List<Problem> oversized,
    List<Problem> unrepeated,
    String problem) {

  /** The facts of a node that keeps no tables. */
  public static final ValueFacts NONE = new ValueFacts("", List.of(), List.of(), List.of(), "");

  /**
   * What is wrong with one table.
   *
   * @param origin its name, or the start of its ID
   */
  public record Problem(String topic, String origin, String detail) {}
}
