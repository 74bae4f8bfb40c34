package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Protocol;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a node that can only send HTTP/1.1 requests submits and receives transactions. */
@Tag("system")
final class RestOnlyIT {

  /**
   * The first node has no streams, and so grants no upgrade. The others dial only by REST, and
   * accept no connections.
   */
  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(1)
          .with((number, changes) -> {
            changes.served = Set.of(Protocol.REST);
            if (number > 0) {
              changes.link =
                  changes.link.withLadder(LadderConfig.DEFAULT.withPreferred(Protocol.REST));
              changes.served = Set.of();
            }
          });

  private TestNode joinShutIn() {
    TestNode open = network.node(0);
    TestNode shut = network.join();
    network.await(() -> path(shut, open).equals("rest") && path(open, shut).equals("polled"));
    assertThat(shut.status().peers()).noneMatch(peer -> peer.connection().isLinked());
    return shut;
  }

  private static String path(TestNode from, TestNode to) {
    return from.status().peers().stream()
        .filter(view -> view.info().id().hex().equals(to.id()))
        .map(view -> view.path())
        .findFirst()
        .orElse("");
  }

  @Test
  void submitsAndReceivesThroughAPublicNode() {
    joinShutIn();
    for (TestNode node : network.nodes()) {
      network.awaitEverywhere(node.submit(RandomBytes.of(50_000, node.number())));
      // Each node has the other's transaction, which is custody in a network of two.
      network.await(() -> node.status().outbox() == 0);
    }
  }

  @Test
  void postsATransactionThatIsTooShortToCompress() {
    network.awaitEverywhere(joinShutIn().submit(RandomBytes.of(3, 1)));
  }

  @Test
  void restOnlyNodesCommunicateThroughAPublicNode() {
    TestNode first = joinShutIn();
    joinShutIn();
    network.awaitEverywhere(first.submit(RandomBytes.of(3_000, 3)));
  }
}
