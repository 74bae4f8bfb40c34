package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A branch that has no stream to its hub misses nothing silently. */
@Tag("system")
final class FallbacksIT {

  private static final Transaction FIRST =
      Transaction.of("the first transaction".getBytes(StandardCharsets.UTF_8));

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  /** A running hub, and the settings of its stopped branch. */
  private record Site(PeerNode hub, NodeSettings branch) {}

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @ParameterizedTest
  @CsvSource({"REST", "GRPC"})
  void damagedTransactionIsRepaired(Transport transport) throws Exception {
    Site site = receiveOneAndStop(transport);
    Path segment = root.resolve("branch/tx_queue.db.log/0000000000000000001.log");
    String log = Files.readString(segment, StandardCharsets.ISO_8859_1);
    assertThat(log).contains("the first");
    Files.writeString(segment, log.replace("the first", "THE first"), StandardCharsets.ISO_8859_1);

    Nodes.awaitHeld(FIRST, nodes.start(site.branch()));
  }

  /** The specified calls offer no way to ask a peer for what was missed. */
  @ParameterizedTest
  @CsvSource({"REST", "GRPC"})
  void absenceThatThePeerCannotListIsAGap(Transport transport) throws Exception {
    Site site = receiveOneAndStop(transport);
    sendFromAnotherSite(site.hub(), 20);

    PeerNode branch = nodes.start(site.branch());

    await()
        .atMost(Nodes.SOON)
        .untilAsserted(
            () -> assertThat(gapAfterTheFirst(branch).map(Gap::cause)).contains(Gap.Cause.ABSENT));
  }

  private Site receiveOneAndStop(Transport transport) throws StartException {
    PeerNode hub =
        nodes.start(
            preferring(transport, nodes.settings("hub"))
                .with(changes -> changes.served = Set.of(Transport.GRPC, Transport.REST)));
    NodeSettings settings =
        preferring(transport, nodes.settings("branch", hub))
            .with(changes -> changes.served = Set.of(transport));
    try (PeerNode branch = nodes.start(settings)) {
      Nodes.awaitReachable(1, hub, branch);
      Nodes.submit(hub, FIRST);
      Nodes.awaitHeld(FIRST, branch);
      // Otherwise the hub's outbox would bring it again.
      await().atMost(Nodes.SOON).until(() -> Nodes.status(hub).outbox() == 0);
      assertThat(Nodes.status(branch).peers()).noneMatch(peer -> peer.connection().isLinked());
    }
    return new Site(hub, settings);
  }

  private static NodeSettings preferring(Transport transport, NodeSettings settings) {
    LadderConfig ladder = LadderConfig.DEFAULT.withPreferred(transport);
    return settings.with(changes -> changes.link = changes.link.withLadder(ladder));
  }

  /** The other site leaves afterwards, so that no outbox has these transactions. */
  private List<Transaction> sendFromAnotherSite(PeerNode hub, int count) throws StartException {
    List<Transaction> bodies =
        IntStream.range(0, count).mapToObj(seed -> Nodes.transaction(100, seed)).toList();
    try (PeerNode other = nodes.start("other", hub)) {
      // More than a few would meet the limit for calls, so they wait for the link that the hub
      // opens.
      await()
          .atMost(Nodes.SOON)
          .until(() ->
              count < 100
                  || Nodes.status(other).peers().stream()
                      .anyMatch(it -> it.connection().isLinked()));
      bodies.stream().map(other::submit).toList().forEach(report -> report.join());
      await()
          .atMost(Nodes.SOON)
          .until(() -> bodies.stream().allMatch(one -> Nodes.find(hub, one.id()).isPresent()));
    }
    return bodies;
  }

  private static Optional<Gap> gapAfterTheFirst(PeerNode branch) {
    return Nodes.gapBetween(branch, 1, Long.MAX_VALUE);
  }
}
