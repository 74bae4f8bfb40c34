package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dials for the transports without a stream fit the slowest line, although they await a ping. */
@Tag("system")
final class SlowDialsIT {

  @TempDir Path root;

  @Test
  void unaryCallsAndBothKindsOfRestReachAPeerOnTheSlowestLine() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode hub = nodes.start(nodes.settings("hub"));
      PeerNode withoutStreams =
          nodes.start(
              nodes.settings("old").with(changes -> changes.served = Set.of(Transport.REST)));
      try (EmulatedLine first = lineTo(hub);
          EmulatedLine second = lineTo(hub);
          EmulatedLine third = lineTo(withoutStreams);
          LoneCaller unary = caller(Transport.GRPC, first);
          LoneCaller upgraded = caller(Transport.REST, second);
          LoneCaller rest = caller(Transport.REST, third)) {
        await()
            .atMost(Duration.ofMinutes(2))
            .untilAsserted(() ->
                assertThat(
                        List.of(
                            unary.pathTo(hub.id()),
                            upgraded.pathTo(hub.id()),
                            rest.pathTo(withoutStreams.id())))
                    .containsExactly("unary", "rest", "rest"));
        assertThat(upgraded.dialled()).as("the upgrade needs no second dial").hasSize(1);
      }
    }
  }

  private static EmulatedLine lineTo(PeerNode hub) throws IOException {
    return new EmulatedLine(EmulatedLine.Speed.SLOWEST_SUPPORTED, hub.peerAddress().port());
  }

  private LoneCaller caller(Transport transport, EmulatedLine line) throws Exception {
    return new LoneCaller(
        root.resolve("caller-" + line.port()),
        LadderConfig.DEFAULT.withPreferred(transport),
        Optional.empty(),
        new BootstrapNode(new PeerAddress("127.0.0.1", line.port()), Optional.empty()));
  }
}
