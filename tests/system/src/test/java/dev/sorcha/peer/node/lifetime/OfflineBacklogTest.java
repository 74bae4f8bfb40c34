package dev.sorcha.peer.node.lifetime;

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
