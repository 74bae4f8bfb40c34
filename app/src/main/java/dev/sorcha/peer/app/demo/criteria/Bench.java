package dev.sorcha.peer.app.demo.criteria;

import dev.sorcha.peer.app.demo.DemoLedger;
import dev.sorcha.peer.app.demo.DemoLoad;
import dev.sorcha.peer.app.demo.DemoNetwork;
import dev.sorcha.peer.app.demo.Latencies;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Measures the success criteria of the original services in three steps:
 *
 * <ol>
 *   <li>the memory of one node with a full table, while the process is small
 *   <li>newcomers that join a running network
 *   <li>transactions in the whole network
 * </ol>
 */
final class Bench {

  /** Time limit between measurements for all nodes to know each other and have their links. */
  private static final Duration TO_COMPLETE = Duration.ofMinutes(1);

  /** Time limit for a newcomer. SC-002 allows two minutes. */
  private static final Duration TO_JOIN = Duration.ofMinutes(3);

  /** Time limit after the last submission. SC-003 allows a minute. */
  private static final Duration TO_ARRIVE = Duration.ofSeconds(60);

  /** For messages that follow a delivery, such as replication acks. A guess. */
  private static final Duration TO_SETTLE = Duration.ofSeconds(1);

  /** After the last newcomer, so that its announcement does not count. A guess. */
  private static final Duration REST = Duration.ofSeconds(5);

  private static final Duration MAX_DURATION = Duration.ofHours(1);

  /** Between two requests to the core. Shorter pauses would be a load of their own. */
  private static final int PAUSE_MILLIS = 5;

  private final BenchSettings settings;
  private final Consumer<String> progress;
  private final long began = System.nanoTime();

  /** Times of a newcomer until the bootstrap node answered and until it knew all peers. */
  private record Joined(double answeredMillis, double knowsMillis) {}

  /** Results of the transactions. */
  private record Carried(Latencies latencies, double bytesPerNotification) {}

  /**
   * @param progress receives the current step, for people
   */
  Bench(BenchSettings settings, Consumer<String> progress) {
    this.settings = settings;
    this.progress = progress;
  }

  BenchReport run() throws StartException, StoreException, IOException, InterruptedException {
    Machine machine = Machine.now();
    say("a table of " + settings.peers() + " peers ...");
    BenchFigures.Memory memory = FullTable.measure(settings.peers());
    say(settings.nodes() + " nodes ...");
    try (DemoNetwork network = DemoNetwork.start(settings.nodes())) {
      complete(network);
      say(settings.newcomers() + " newcomers ...");
      List<Joined> joined = new ArrayList<>();
      for (int i = 0; i < settings.newcomers(); i++) {
        joined.add(join(network));
        say(
            String.format(
                Locale.ROOT, "a newcomer took %.1f s", joined.getLast().knowsMillis() / 1e3));
      }
      complete(network);
      say(settings.transactions() + " transactions ...");
      Carried carried = carry(network);
      say("done");
      BenchFigures figures =
          new BenchFigures(
              joined.stream().map(Joined::answeredMillis).toList(),
              joined.stream().map(Joined::knowsMillis).toList(),
              carried.latencies(),
              carried.bytesPerNotification(),
              memory);
      return new BenchReport(machine, settings, figures.criteria(settings));
    }
  }

  private void say(String what) {
    progress.accept(
        String.format(Locale.ROOT, "%5.1f s  %s", (System.nanoTime() - began) / 1e9, what));
  }

  /** Waits until the network is at rest, or until the time limit. */
  private static void complete(DemoNetwork network) throws InterruptedException {
    var _ = network.awaitDiscovery(TO_COMPLETE);
  }

  /** Starts a newcomer that knows only the first node. */
  private Joined join(DemoNetwork network) throws StartException, InterruptedException {
    long began = System.nanoTime();
    PeerNode newcomer = network.join();
    PeerNode bootstrap = network.nodes().getFirst();
    double answeredMillis = Double.POSITIVE_INFINITY;
    while (System.nanoTime() - began < TO_JOIN.toNanos()) {
      List<NodeStatus.PeerView> peers = DemoNetwork.status(newcomer).peers();
      double millis = (System.nanoTime() - began) / 1e6;
      // A bootstrap node without a free slot answers with its peers, but does not keep the link.
      if (peers.stream()
          .anyMatch(
              peer -> peer.info().id().equals(bootstrap.id()) && peer.lastSeen().isPresent())) {
        answeredMillis = Math.min(answeredMillis, millis);
      }
      if (peers.size() >= settings.nodes()) {
        return new Joined(answeredMillis, millis);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return new Joined(answeredMillis, Double.POSITIVE_INFINITY);
  }

  private Carried carry(DemoNetwork network) throws InterruptedException {
    DemoLedger ledger = new DemoLedger(network.nodes().size());
    network.listen(ledger);
    Thread.sleep(REST);
    long before = network.sentBytes();
    DemoLoad load = new DemoLoad(network, ledger, 1);
    load.run(
        DemoLoad.generated(settings.transactions(), BenchSettings.SIZE_BYTES, 1),
        settings.rate(),
        MAX_DURATION);
    long deadline = System.nanoTime() + TO_ARRIVE.toNanos();
    while (ledger.everywhere() < settings.transactions() && System.nanoTime() < deadline) {
      Thread.sleep(PAUSE_MILLIS);
    }
    Thread.sleep(TO_SETTLE);
    int deliveries = ledger.remoteDeliveries();
    double sent = network.sentBytes() - before;
    return new Carried(
        ledger.latencies(),
        deliveries == 0 ? Double.POSITIVE_INFINITY : sent / deliveries - BenchSettings.SIZE_BYTES);
  }
}
