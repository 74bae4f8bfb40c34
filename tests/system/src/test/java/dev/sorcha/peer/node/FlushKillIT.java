package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.support.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Guarantees D4 and D6, crash points C8 to C11: a node with a full outbox is killed and restarted
 * while it hands the outbox over to three others.
 */
@Tag("system")
final class FlushKillIT {

  private static final int ENTRIES = FullOutbox.ENTRIES;

  /**
   * Transactions submitted during the hand-over, right after the sender received them from the
   * first peer.
   */
  private static final int KNOWN = 10;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path root;

  @Test
  @Tag("random")
  void threeKillsDuringTheHandOverLoseNothing() throws Exception {
    killInFlushes(1, 3);
  }

  @Test
  @Tag("long")
  void fiftyKillsDuringTheHandOverLoseNothing() throws Exception {
    killInFlushes(25, 2);
  }

  private void killInFlushes(int flushes, int kills) throws Exception {
    long seed = Seeds.next(20_261);
    Random random = new Random(seed);
    Path full = root.resolve("full");
    SubmitLog log = FullOutbox.fill(full, seed);
    for (int flush = 0; flush < flushes; flush++) {
      Path data = Folders.copy(full, root.resolve("sender-" + flush));
      int[] killAfter = random.ints(kills, ENTRIES / 10, ENTRIES * 8 / 10).sorted().toArray();
      SubmitLog known = new SubmitLog();
      log.acknowledged().forEach(known::onAcknowledged);
      killInFlush(root.resolve("flush-" + flush), data, known, killAfter, seed);
    }
  }

  /**
   * @param killAfter numbers of deliveries at the first peer after which the sender is killed
   */
  private static void killInFlush(Path folder, Path data, SubmitLog log, int[] killAfter, long seed)
      throws Exception {
    int all = ENTRIES + KNOWN;
    try (Nodes others = new Nodes(folder)) {
      PeerNode first = others.start("first");
      List<PeerNode> nodes =
          List.of(first, others.start("second", first), others.start("third", first));
      List<Subscriber> subscribers = nodes.stream().map(Subscriber::new).toList();
      String[] options =
          nodes.stream()
              .flatMap(node -> Stream.of("--bootstrap", node.peerAddress().toString()))
              .toArray(String[]::new);
      Nodes.awaitReachable(2, first);
      for (int deliveries : killAfter) {
        try (NodeProcess node = NodeProcess.run(data, options)) {
          assertThat(node.isReady()).as(node.output()).isTrue();
          Thread known = Thread.ofVirtual().start(() -> submitKnown(node, log, first, seed));
          await().atMost(TIMEOUT).until(() -> subscribers.getFirst().count() >= deliveries);
          node.kill();
          known.join();
        }
        System.out.printf(
            Locale.ROOT, "killed when %d of %d had arrived%n", subscribers.getFirst().count(), all);
      }
      try (NodeProcess node = NodeProcess.run(data, options)) {
        assertThat(node.isReady()).as(node.output()).isTrue();
        submitKnown(node, log, first, seed);
        for (Subscriber subscriber : subscribers) {
          await()
              .atMost(TIMEOUT)
              .untilAsserted(() -> assertThat(subscriber.count()).isEqualTo(all));
        }
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() -> assertThat(QueueFileAudit.queued(data)).isZero());
        QueueFileAudit.of(data, log).assertFlawless();
      }
      for (Subscriber subscriber : subscribers) {
        subscriber.assertEachOnce(log.acknowledged().keySet());
      }
      for (PeerNode node : nodes) {
        for (TxId id : log.acknowledged().keySet().stream().limit(100).toList()) {
          assertThat(Nodes.find(node, id)).isPresent();
        }
      }
    }
  }

  /** Submits until all are accepted or the node is killed. A full outbox refuses at first. */
  private static void submitKnown(NodeProcess node, SubmitLog log, PeerNode first, long seed) {
    try (Submitters submitters = new Submitters(node, log)) {
      for (int i = 1; i <= KNOWN; i++) {
        byte[] bytes = Nodes.transaction(100, -seed * KNOWN - i).bytes();
        await().atMost(TIMEOUT).until(() -> submitters.submitAfter(first, bytes) < 300);
      }
    } catch (IOException | UncheckedIOException killed) {
      // The restarted node gets them.
    }
  }

  /** An application that records every delivery of a node. */
  private static final class Subscriber {
    private final List<Delivery> heard = new CopyOnWriteArrayList<>();

    Subscriber(PeerNode node) {
      node.onDelivered(heard::addAll);
    }

    int count() {
      return heard.size();
    }

    void assertEachOnce(Set<TxId> ids) {
      List<Delivery> deliveries = new ArrayList<>(heard);
      assertThat(deliveries).extracting(Delivery::sequence).isSorted().doesNotHaveDuplicates();
      Set<TxId> distinct = new HashSet<>();
      deliveries.forEach(delivery -> distinct.add(delivery.id()));
      assertThat(deliveries).hasSize(distinct.size());
      assertThat(distinct).isEqualTo(ids);
    }
  }
}
