package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lives with {@link Tables}, and the bugs that their judge must find. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class TableLivesTest {

  private static final int FIXED_SEED = 880_000_020;

  @Test
  void aFixedLifeWithTablesAtLeavesKeepsEveryPromise() {
    Transcript life = Folders.inTemporary(root -> Lifetime.run(FIXED_SEED, root, Optional.empty()));

    assertThat(life.broken()).as(life::toString).isEmpty();
    assertThat(life.toString())
        .contains("REPEAT=", "UNPUBLISHED=", "COMPLETE_AT_A_LEAF=", "COMPLETE_FROM_A_LEAF=");
  }

  @Test
  void tablesSettleAfterARestartARollbackARestoreAndANewSite() {
    Transcript life = run(Tables.Bug.NONE);

    assertThat(life.broken()).as(life::toString).isEmpty();
    assertThat(life.toString()).contains(TableCheck.Event.PAUSED + "=1");
  }

  @Test
  void newSiteThatGetsOnlyAChangeIsIncompleteUntilTheRepeat() {
    Transcript life =
        Script.runWithTopics(
            Scenario.small(true, 0),
            Messaging.Bug.NONE,
            script -> {
              script.tolerate(Leniency.NEEDLESS_WARNINGS);
              World world = script.lifetime.world;
              world.tables.turnOn(1, Tables.Bug.NONE);
              Node office = script.start();
              Node shop = script.start();
              world.tables.replace(office.running().orElseThrow(), 0);
              script.pass(Duration.ofSeconds(3));
              script.importHistory(world.scenario.ids(), office, shop);
              world.tables.change(office.running().orElseThrow());
              script.start();
            });

    assertThat(life.broken()).as(life::toString).isEmpty();
    assertThat(life.toString()).contains(TableCheck.Event.INCOMPLETE + "=");
  }

  @ParameterizedTest
  @CsvSource({
    "CHANGES_ARE_EMPTY, COMPLETE_TABLES_ARE_TRUE",
    "CHANGES_ARE_IGNORED, TABLES_FOLLOW_THEIR_MESSAGES",
    "FORGETS_ITS_TABLE, WRITTEN_VALUES_STAY",
    "OVERLOOKS_A_RESTORE, ONLY_OWNERS_PUBLISH",
    "NEVER_REPEATS, TABLES_SETTLE"
  })
  void aPlantedBugIsFound(Tables.Bug bug, Promise broken) {
    Transcript life = run(bug);

    assertThat(life.broken()).as(life::toString).containsKey(broken);
  }

  private static Transcript run(Tables.Bug bug) {
    return Script.runWithTopics(
        Scenario.small(true, 0),
        Messaging.Bug.NONE,
        script -> {
          World world = script.lifetime.world;
          world.tables.turnOn(1, bug);
          Node office = script.start();
          Node shop = script.start();
          for (Node node : world.nodes) {
            world.tables.replace(node.running().orElseThrow(), 0);
          }
          change(script, office);
          script.restart(office);
          change(script, office);
          script.takeSnapshot(office);
          script.rollBack(office);
          change(script, office);
          script.lifetime.faults.restore(office);
          change(script, office);
          script.pass(Tables.REPEAT.multipliedBy(2));
          // The network forgets the shop's snapshot, so only a repeat can bring it to a new site.
          script.submit(shop, 300);
          world.simulation.skip(Duration.ofMinutes(11));
          script.start();
        });
  }

  private static void change(Script script, Node origin) {
    script.pass(Duration.ofSeconds(1));
    script.lifetime.world.tables.change(origin.running().orElseThrow());
    script.pass(Duration.ofSeconds(15));
  }
}
