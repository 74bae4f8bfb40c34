package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transfers bodies above 1 MiB between real nodes over every transport. */
@Tag("system")
final class LargeBodyIT {

  private static final int SIZE = (3 << 20) + 17;

  /** Returns a network in which all nodes but the first dial with this protocol. */
  private static TestNetwork on(Transport transport, Set<Transport> served) {
    return TestNetwork.of(1)
        .with((number, changes) -> {
          if (number == 0 && transport == Transport.REST) {
            // With streams, it would upgrade REST to a link.
            changes.served = Set.of(transport);
          } else if (number > 0) {
            changes.link = changes.link.withLadder(LadderConfig.DEFAULT.withPreferred(transport));
            changes.served = served;
          }
        })
        .start();
  }

  @Test
  void reachesAllNodesDespiteALostSource() {
    try (TestNetwork network = TestNetwork.of(2).start()) {
      String large = network.node(0).submit(RandomBytes.of(SIZE, 1));
      network.awaitEverywhere(large);
      network.await(() -> network.node(0).status().outbox() == 0);

      network.delay(Duration.ofMillis(5));
      TestNode cedar = network.join();
      network.await(() -> cedar.peer().traffic().receivedBytes() > SIZE / 8);
      network.kill(0);
      assertThat(cedar.find(large)).isEmpty();

      network.heal();
      network.join();
      network.awaitEverywhere(large);
      // The loss of the link wastes at most the chunks in flight.
      assertThat(cedar.peer().traffic().receivedBytes()).isLessThan(SIZE + 5L * Chunk.SIZE);
    }
  }

  @Test
  void isStreamedByUnaryCalls() {
    try (TestNetwork network = on(Transport.GRPC, Set.of(Transport.GRPC))) {
      String large = network.node(0).submit(RandomBytes.of(SIZE, 2));
      network.join();
      network.awaitEverywhere(large);
    }
  }

  @Test
  void isFetchedInRangesOverRest() {
    try (TestNetwork network = on(Transport.REST, Set.of(Transport.REST))) {
      network.join();
      network.awaitLinked();
      for (TestNode node : network.nodes()) {
        network.awaitEverywhere(node.submit(RandomBytes.of(SIZE, node.number())));
        network.await(() -> node.status().outbox() == 0);
      }
    }
  }

  @Test
  void isServedAfterARestart() {
    try (TestNetwork network = TestNetwork.of(1).start()) {
      String large = network.node(0).submit(RandomBytes.of(SIZE, 5));
      network.restart(0);
      network.join();
      network.awaitEverywhere(large);
      network.await(() -> network.node(0).status().outbox() == 0);
    }
  }
}
