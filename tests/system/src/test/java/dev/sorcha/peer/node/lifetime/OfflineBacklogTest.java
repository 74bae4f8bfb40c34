package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("system")
@ExtendWith(QuietNodes.class)
final class OfflineBacklogTest {

  @Test
  void reconciliationDoesNotOvertakeABacklogThatPredatesANewMember() {
    Script.check(script -> {
      List<Tracked> backlog = script.submit(script.start(), 58);
      script.skip(Duration.ofDays(7));
      Node newcomer = script.start();
      script.awaitAll(newcomer, backlog);

      script.expectInOrder(newcomer, backlog);
    });
  }

  @Test
  void peerThatSendsNoHelloCountsAsALegacyOneThatFailsToFetch() {
    Script.check(script -> {
      Node sender = script.start();
      Node full = script.start();
      Node silent = script.start();
      script.cutOff(silent);
      full.disk.isLow = true;
      script.pass(Script.EXCHANGE);
      World world = script.lifetime.world;
      script.lifetime.faults.move(List.of(silent), 0);
      world.simulation.runUntil(
          () -> world.network.areLinked(sender, silent, Duration.ZERO), Script.EVICTION);
      script.lifetime.faults.move(List.of(silent), 1);

      script.submit(sender, 1);
      script.pass(Script.EXCHANGE);

      assertThat(sender.running().orElseThrow().outbox(1)).anyMatch(it -> it.attempts() > 0);
      full.disk.isLow = false;
      script.reconnect(silent);
    });
  }

  @Test
  void longAbsenceThatEndsWithALinkWithoutAHelloIsAPossibleGap() {
    Script.check(script -> {
      script.tolerate(Leniency.NEEDLESS_WARNINGS);
      script.start();
      Node absent = script.start();
      script.cutOff(absent);
      script.restartWithClock(absent, Duration.ofHours(14));

      script.linkWithoutHello(absent);

      assertThat(absent.running().orElseThrow().store.gaps().all()).hasSize(1);
      script.reconnect(absent);
    });
  }

  @Test
  void replayToALegacyPeerDoesNotOvertakeABacklogOnDisk() {
    Script.check(script -> {
      Node hub = script.start();
      Node branch = script.start();
      script.connectOnly(hub);
      script.submit(branch, 40);
      script.linkWithoutHello(branch);
      script.connectAll();
    });
  }
}
