package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.Optional;
import java.util.function.Consumer;

/** A scripted network with real membership, which begins with an office as its only member. */
final class Chain {

  interface Steps {
    void play(Script script, Chain chain) throws Exception;
  }

  final Operators operators;
  final Member office;
  private boolean isNextALeaf;

  private Chain(Script script) throws Exception {
    World world = script.lifetime.world;
    var members =
        new Members(script.lifetime, () -> isNextALeaf ? world.addLeaf() : world.add(false, 1));
    operators = new Operators(members);
    office = members.machines.getFirst();
  }

  /** Fails if the steps throw or break a promise. */
  static void check(Steps steps) {
    check(_ -> {}, steps);
  }

  static void check(Consumer<World> beforeStart, Steps steps) {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              beforeStart.accept(script.lifetime.world);
              assertThatCode(() -> steps.play(script, new Chain(script)))
                  .as(script.lifetime.world.transcript::toString)
                  .doesNotThrowAnyException();
            });
    assertThat(life.broken()).as(life::toString).isEmpty();
  }

  Member addHub(String name) throws Exception {
    isNextALeaf = false;
    return operators.join(operators.invite(office, name, 1));
  }

  /** A new machine takes the place of a lost hub. */
  Member replaceHub(Member lost, String name) throws Exception {
    isNextALeaf = false;
    return operators.join(operators.inviteReplacement(office, name), Optional.of(lost));
  }

  Member addShop(String name) throws Exception {
    isNextALeaf = true;
    return operators.join(operators.inviteLeaf(office, name));
  }
}
