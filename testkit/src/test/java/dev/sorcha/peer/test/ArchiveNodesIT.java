package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.RetentionSettings;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.NodeStatus.HistoryPhase;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.store.Delivery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;

/** Tests that archive nodes give late nodes the whole history, and no other node any of it. */
@Tag("system")
final class ArchiveNodesIT {

  /** Age up to which all nodes offer transactions: after it they are history. */
  private static final Duration RECENT = Duration.ofSeconds(1);

  private static final int SMALL = 3_000;

  /** Whether nodes that start are archive nodes. */
  private boolean archive = true;

  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(2)
          .with((number, changes) -> {
            changes.retention = RetentionSettings.DEFAULT.withArchive(archive).withOwnAge(RECENT);
            changes.cacheTtl = RECENT;
          });

  private final Set<String> old = new HashSet<>();

  @BeforeEach
  void submitHistory() throws Exception {
    TestNode alder = network.node(0);
    old.addAll(alder.submitAll(RandomBytes.some(SMALL, 1_000, 1)));
    old.add(alder.submit(RandomBytes.of(3 << 20, SMALL)));
    network.await(() -> alder.status().outbox() == 0);
    Thread.sleep(RECENT.plusMillis(500));
  }

  @Test
  void lateNodeGetsHistoryThatOthersNeverSee() throws Exception {
    letBothReadAgain();
    archive = false;
    TestNode plain = network.join();
    archive = true;
    TestNode late = network.join();

    awaitComplete(late);
    String fresh = late.submit(RandomBytes.of(100, -1));
    network.awaitEverywhere(fresh);

    assertThat(hashesAt(late)).containsAll(old);
    assertThat(hashesAt(plain)).containsExactly(fresh);
    NodeStatus.History history = late.status().history();
    assertThat(history.transactions()).isEqualTo(SMALL + 1);
    assertThat(history.bytes()).isEqualTo(SMALL * 1_000L + (3 << 20));
  }

  @Test
  void restartedNodeFetchesNothingAgain() throws Exception {
    TestNode late = network.join();
    awaitComplete(late);
    assertThat(hashesAt(late)).containsAll(old);
    // Cursors are saved at intervals, and after the records that they stand for.
    network.await(() -> hasSavedCursor(late));

    network.restart(late.number());

    assertThat(hasSavedCursor(late)).isTrue();
    awaitComplete(late);
    assertThat(late.status().history().transactions()).isZero();
    assertThat(hashesAt(late)).hasSize(old.size());
  }

  /**
   * A node doubts a newcomer that has passed over what followed the node's last read of a log. The
   * recent time is far shorter here than a round, so the peer's restart has to cause that read.
   */
  private void letBothReadAgain() {
    long now = System.currentTimeMillis();
    for (int number = 0; number < 2; number++) {
      TestNode reader = network.node(1 - number);
      network.restart(number);
      network.await(() ->
          JsonMapper.shared().readTree(savedHistory(reader)).findPath("completeUntil").asLong(0)
              > now);
    }
  }

  private boolean hasSavedCursor(TestNode node) {
    String saved = savedHistory(node);
    return saved.contains(network.node(0).id()) || saved.contains(network.node(1).id());
  }

  private static String savedHistory(TestNode node) {
    try {
      return Files.readString(node.dataFolder().resolve("history.json"));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private void awaitComplete(TestNode node) {
    network.await(() -> node.status().history().phase() == HistoryPhase.COMPLETE);
  }

  private static List<String> hashesAt(TestNode node) throws Exception {
    List<String> hashes = new ArrayList<>();
    long cursor = 0;
    List<Delivery> next;
    do {
      next =
          NodeServices.of(node.peer())
              .reader()
              .readAfter(cursor, 0, 0, 1_000, Duration.ZERO)
              .rows();
      next.forEach(delivery -> hashes.add(delivery.id().hex()));
      cursor = next.isEmpty() ? cursor : next.getLast().sequence();
    } while (!next.isEmpty());
    return hashes;
  }
}
