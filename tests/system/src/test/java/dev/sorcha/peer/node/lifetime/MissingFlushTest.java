package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.store.disk.PageCache.Kind;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each script keeps all promises over a power cut, and breaks one if an fsync is left out. */
@Tag("system")
@ExtendWith(QuietNodes.class)
final class MissingFlushTest {

  @Test
  void acknowledgementSurvivesOnlyIfItsCommitIsFlushed() {
    Function<Consumer<Node>, Transcript> life =
        plant ->
            Script.run(
                Scenario.small(true, 0),
                PlantedBug.NONE,
                script -> {
                  Node node = script.start();
                  script.start();
                  plant.accept(node);
                  for (int i = 0; i < 5; i++) {
                    script.submit(node, 1);
                    script.pass(Duration.ofSeconds(1));
                  }
                  cutPower(node);
                  script.restart(node);
                });

    assertFlushMatters(life, Kind.COMMIT, Promise.CURSOR_CONTINUES);
  }

  @Test
  void newKeySurvivesOnlyIfItsRenamesAreFlushed() {
    Function<Consumer<Node>, Transcript> life =
        plant ->
            Folders.inTemporary(root ->
                Lifetime.run(
                    new World(1, root, _ -> Scenario.small(true, 0), PlantedBug.NONE),
                    it -> changeKeyAndCutPower(it, plant)));

    assertFlushMatters(life, Kind.RENAME, Promise.MEMBERS_AGREE);
  }

  private static void changeKeyAndCutPower(Lifetime lifetime, Consumer<Node> plant) {
    try {
      MemberEvents events = new MemberEvents(lifetime);
      Member founder = events.members.machines.getFirst();
      Member member = events.operators.join(events.operators.invite(founder, "shop", 1));
      plant.accept(member.host);
      events.operators.changeKey(member, false);
      // A disk may write this folder first, so that the next start no longer finds the key there.
      member.host.disk.blocks.cache.flush(member.dataDir().resolve("network/next"));
      cutPower(member.host);
      events.members.start(member);
      events.members.settle();
      assertThat(events.members.peersOf(member)).containsExactly(founder);
    } catch (AssertionError | IOException | GeneralSecurityException | RefusedException e) {
      lifetime.world.transcript.violated(Promise.MEMBERS_AGREE, "%s", e);
    }
  }

  private static void cutPower(Node node) {
    node.disk.losesAllUnflushed = true;
    NodeRun run = node.running().orElseThrow();
    run.kill(true);
    run.bury();
  }

  private static void assertFlushMatters(
      Function<Consumer<Node>, Transcript> life, Kind kind, Promise promise) {
    Transcript sound = life.apply(_ -> {});
    assertThat(sound.broken()).as(sound::toString).isEmpty();

    Transcript buggy = life.apply(node -> node.disk.blocks.cache.skipFlushAfter(kind));
    assertThat(buggy.broken()).as(buggy::toString).containsKey(promise);
  }
}
