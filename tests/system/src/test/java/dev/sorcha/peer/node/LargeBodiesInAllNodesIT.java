package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Transaction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transfers 10 MiB to many nodes and measures the effect on other traffic. */
@Tag("long")
final class LargeBodiesInAllNodesIT {

  private static final int SIZE = 10 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @Test
  void twentyNodesGetABodyDespiteLostSource() throws Exception {
    PeerNode alder = nodes.start("alder");
    PeerNode birch = nodes.start("birch", alder);
    Nodes.awaitReachable(1, alder, birch);
    Transaction large = Nodes.transaction(SIZE, 1);
    assertThat(Nodes.submit(alder, large)).isInstanceOf(Report.Accepted.class);
    Nodes.awaitHeld(large, birch);
    List<NodeSettings> joining =
        IntStream.range(0, 18).mapToObj(i -> nodes.settings("node" + i, alder, birch)).toList();
    List<PeerNode> others = new CopyOnWriteArrayList<>();
    // A transfer can end before the next node has started, so they are watched from the first one.
    FutureTask<Long> sourceLost =
        new FutureTask<>(() -> {
          await()
              .pollInterval(Duration.ofMillis(5))
              .atMost(TIMEOUT)
              .until(() -> isHalfWay(others, large));
          alder.close();
          return System.nanoTime();
        });
    Thread.startVirtualThread(sourceLost);
    for (NodeSettings settings : joining) {
      others.add(nodes.start(settings));
    }
    long since = sourceLost.get();
    for (PeerNode node : others) {
      await()
          .atMost(TIMEOUT)
          .until(() -> node.statusOf(large.id()).get(1, TimeUnit.MINUTES).held());
    }
    System.out.printf(
        Locale.ROOT,
        "18 nodes had 10 MiB %.1f s after one of two that served it was gone; most resident of"
            + " this process %s%n",
        (System.nanoTime() - since) / 1e9,
        mostResident());
    long max = others.stream().mapToLong(node -> node.traffic().receivedBytes()).max().orElse(0);
    // All chunks once, chunks in flight when the source was lost, and other messages.
    assertThat(max).isLessThan(SIZE + (1 << 20));
  }

  private static boolean isHalfWay(List<PeerNode> nodes, Transaction large) throws Exception {
    for (PeerNode node : nodes) {
      if (arriving(node, large).map(it -> it.bytes() > SIZE / 2).orElse(false)) {
        return true;
      }
    }
    return false;
  }

  private static Optional<Report.Arriving> arriving(PeerNode node, Transaction large)
      throws Exception {
    return node.statusOf(large.id()).get(1, TimeUnit.MINUTES).transfer();
  }

  private static String mostResident() throws Exception {
    return Files.readAllLines(Path.of("/proc/self/status")).stream()
        .filter(line -> line.startsWith("VmHWM"))
        .findFirst()
        .orElse("unknown");
  }

  /** Measures on a connection of 100 Mbit/s. */
  @Test
  void largeBodyDoesNotDelayAnnouncements() throws Exception {
    PeerNode alder = nodes.start("alder");
    try (ThrottledProxy line = new ThrottledProxy(alder.peerAddress(), 12_500_000)) {
      PeerNode birch =
          nodes.start(
              nodes
                  .settings("birch")
                  .with(changes ->
                      changes.bootstrap =
                          List.of(new BootstrapNode(line.address(), Optional.empty()))));
      Nodes.awaitReachable(1, alder, birch);
      Map<Object, Long> arrived = new ConcurrentHashMap<>();
      birch.onDelivered(rows -> rows.forEach(row -> arrived.put(row.id(), System.nanoTime())));
      latencies(alder, arrived, 200, 1);
      long[] without = latencies(alder, arrived, 200, 1_000);
      for (int i = 0; i < 8; i++) {
        Nodes.submit(alder, Nodes.transaction(SIZE, 7 + i));
      }
      long[] with = latencies(alder, arrived, 200, 2_000);
      System.out.printf(
          Locale.ROOT,
          "announcement to delivery: %.1f ms (p99 %.1f) without, %.1f ms (p99 %.1f) while 80 MiB"
              + " are fetched%n",
          without[100] / 1e6,
          without[197] / 1e6,
          with[100] / 1e6,
          with[197] / 1e6);
      // On a quiet machine the 99th percentile is below 50 ms; a busy disk delays both.
      assertThat(with[100] - without[100]).isLessThan(Duration.ofMillis(50).toNanos());
    }
  }

  private static long[] latencies(PeerNode from, Map<Object, Long> arrived, int count, long seed)
      throws Exception {
    long[] took = new long[count];
    Transaction[] sent = new Transaction[count];
    long[] at = new long[count];
    for (int i = 0; i < count; i++) {
      // Too large for a push: announced, requested and sent.
      sent[i] = Nodes.transaction(70_000, seed * 1_000 + i);
      Nodes.submit(from, sent[i]);
      at[i] = System.nanoTime();
      TimeUnit.MILLISECONDS.sleep(25);
    }
    for (int i = 0; i < count; i++) {
      Object id = sent[i].id();
      await().atMost(TIMEOUT).until(() -> arrived.containsKey(id));
      took[i] = Math.max(0, arrived.getOrDefault(id, 0L) - at[i]);
    }
    Arrays.sort(took);
    return took;
  }
}
