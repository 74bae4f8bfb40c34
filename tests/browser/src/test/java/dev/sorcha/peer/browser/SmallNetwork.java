package dev.sorcha.peer.browser;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.trace.TraceConfig;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Five real nodes on loopback. The first serves the dashboard; the others refuse transactions over
 * 2 KiB, so that what is larger becomes a dead letter of the first at once. All but the last share
 * their receive times.
 */
final class SmallNetwork implements AutoCloseable {

  /** Path below which the dashboard is reached, too, as through a reverse proxy. */
  static final String PATH_PREFIX = "/node-1";

  private static final int REFUSED_ABOVE = 2_048;

  private final TestNetwork nodes = BrowserNodes.network(5, SmallNetwork::configure).start();
  private final Random random = new Random(8);

  private static void configure(int number, NodeSettings.Changes changes) {
    if (number > 0) {
      changes.gossip = changes.gossip.withMaxTransactionBytes(REFUSED_ABOVE);
      changes.trace = TraceConfig.DEFAULT.withShares(number < 4);
      return;
    }
    changes.localListeners = true;
    changes.origins = origins();
    changes.listeners = changes.listeners.withPathPrefix(PATH_PREFIX);
    changes.outbox =
        changes
            .outbox
            .withAttempts(1)
            .withAttemptTime(Duration.ofSeconds(2))
            .withPauses(List.of(Duration.ofMillis(200)));
  }

  /** The configuration that the dashboard shows. */
  private static List<Setting> origins() {
    ConfigOptions options = new ConfigOptions();
    options.name("--name", "alder");
    options.listenAddress("--listen-address", "127.0.0.1");
    try {
      return Configuration.of(options).settings().origins();
    } catch (ConfigException refused) {
      throw new IllegalStateException(refused);
    }
  }

  /** The node with the dashboard. */
  TestNode alder() {
    return nodes.node(0);
  }

  /** Scheme, host and port of the dashboard. */
  String origin() {
    return alder().api().orElseThrow().toString();
  }

  /** A link that signs a browser in. */
  String signInLink() {
    return BrowserNodes.running(alder()).signInLink().orElseThrow().toString();
  }

  NodeStatus status() {
    return BrowserNodes.running(alder()).status().join();
  }

  /** Submits so many at the first node, and returns their hashes. */
  List<String> submit(int count, int sizeBytes) {
    return Stream.generate(() -> new byte[sizeBytes])
        .limit(count)
        .peek(random::nextBytes)
        .map(alder()::submit)
        .toList();
  }

  /** Waits until all nodes are linked, as they are at the start. */
  void awaitAllLinked() {
    nodes.awaitLinked();
  }

  /** Has the first node end up with so many dead letters more. */
  void bury(int count) {
    int dead = status().queue().dead() + count;
    submit(count, 2 * REFUSED_ABOVE);
    nodes.await(() -> status().queue().dead() >= dead);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
