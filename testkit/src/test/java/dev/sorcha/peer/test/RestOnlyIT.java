package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Transport;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes that serve only the specified REST routes, and so grant no upgrade to a link. */
@Tag("system")
final class RestOnlyIT {

  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(1)
          .with((_, changes) -> {
            changes.served = Set.of(Transport.REST);
            changes.link =
                changes.link.withLadder(LadderConfig.DEFAULT.withPreferred(Transport.REST));
          });

  private static String path(TestNode from, TestNode to) {
    return from.status().peers().stream()
        .filter(view -> view.info().id().hex().equals(to.id()))
        .map(view -> view.path())
        .findFirst()
        .orElse("");
  }

  @Test
  void nodesThatCanCallEachOtherExchangeTransactions() {
    TestNode first = network.node(0);
    TestNode second = network.join();
    network.await(() -> path(first, second).equals("rest") && path(second, first).equals("rest"));
    assertThat(second.status().peers()).noneMatch(peer -> peer.connection().isLinked());

    for (TestNode node : network.nodes()) {
      network.awaitEverywhere(node.submit(RandomBytes.of(50_000, node.number())));
      network.awaitEverywhere(node.submit(RandomBytes.of(3, node.number())));
      // Each node has the other's transactions, which is custody in a network of two.
      network.await(() -> node.status().outbox() == 0);
    }
  }
}
