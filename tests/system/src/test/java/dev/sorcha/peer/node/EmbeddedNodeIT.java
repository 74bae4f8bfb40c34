package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node tolerates common mistakes of an embedding application. */
@Timeout(60)
@Tag("system")
class EmbeddedNodeIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @Test
  void aListenerThatThrowsStopsNeitherTheStoreNorOtherListeners() throws Exception {
    PeerNode node = nodes.start("alder");
    List<TxId> heard = new ArrayList<>();
    CompletableFuture<Void> both = new CompletableFuture<>();
    node.onDelivered(batch -> {
      throw new IllegalStateException("a fault of the application");
    });
    node.onDelivered(batch -> {
      batch.forEach(delivery -> heard.add(delivery.id()));
      if (heard.size() == 2) {
        both.complete(null);
      }
    });

    Transaction first = Nodes.transaction(10, 1);
    Transaction second = Nodes.transaction(10, 2);
    assertThat(Nodes.submit(node, first)).isInstanceOf(Report.Accepted.class);
    assertThat(Nodes.submit(node, second)).isInstanceOf(Report.Accepted.class);

    both.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(heard).containsExactly(first.id(), second.id());
  }

  @Test
  void applicationLearnsOfAStorageFault() throws Exception {
    IllegalStateException fault = new IllegalStateException("a fault of the program");
    Assembly broken =
        Assemblies.withStore(
            nodes.settings("ginkgo"),
            StartupLog.SILENT,
            (folder, queue, config, sink, committed) ->
                TransactionStore.open(
                    folder,
                    queue,
                    config,
                    sink,
                    batch -> {
                      throw fault;
                    }));
    try (PeerNode node = broken.start()) {
      CompletableFuture<Report> unanswered = node.submit(Nodes.transaction(10, 1));

      node.awaitStop();

      assertThat(node.failure()).contains(fault);
      assertThat(unanswered).isNotNull();
    }
  }

  @Test
  void aListenerMayCloseTheNode() throws Exception {
    PeerNode node = nodes.start("birch");
    CompletableFuture<Duration> closing = new CompletableFuture<>();
    node.onDelivered(batch -> {
      long before = System.nanoTime();
      node.close();
      closing.complete(Duration.ofNanos(System.nanoTime() - before));
    });

    assertThat(node.submit(Nodes.transaction(10, 1))).succeedsWithin(TIMEOUT);

    assertThat(closing.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isLessThan(Duration.ofSeconds(5));
    node.awaitStop();
    // The folder is not locked.
    nodes.start("birch");
  }

  @Test
  void aFailedStartLeavesTheFolderFree() throws Exception {
    StartupLog broken =
        (stage, verdict, detail) -> {
          if (stage.equals("listen")) {
            throw new IllegalStateException("a fault of the application");
          }
        };
    assertThatThrownBy(() -> PeerNode.start(nodes.settings("cedar"), broken))
        .isInstanceOf(IllegalStateException.class);

    nodes.start("cedar");
  }

  @Test
  void listenAddressMayBeAHostName() throws Exception {
    PeerNode node =
        nodes.start(nodes.settings("dogwood").with(changes -> changes.listenHost = "localhost"));
    assertThat(node.peerAddress().host()).isEqualTo("127.0.0.1");
  }

  @Test
  void unknownListenHostIsRefusedByName() {
    assertThatThrownBy(() ->
            nodes.start(
                nodes
                    .settings("elm")
                    .with(changes -> {
                      changes.listenHost = "no such name.invalid";
                      changes.security = changes.security.withTrust(SecuritySettings.Trust.OPEN);
                    })))
        .isInstanceOfSatisfying(
            StartException.class, failed -> assertThat(failed.exitCode()).isEqualTo(78))
        .hasMessageContaining("no such name.invalid");
  }

  @Test
  void deliveriesResumeFromTheCursorAfterRestart() throws Exception {
    PeerNode first = nodes.start("fir");
    Nodes.submit(first, Nodes.transaction(10, 1));
    Nodes.submit(first, Nodes.transaction(10, 2));
    List<Delivery> seen = Nodes.deliveriesAfter(first, 0, 1, TIMEOUT);
    assertThat(seen).extracting(Delivery::id).containsExactly(Nodes.transaction(10, 1).id());
    first.close();

    PeerNode again = nodes.start("fir");
    long cursor = seen.getLast().sequence();
    List<Delivery> next = Nodes.deliveriesAfter(again, cursor, 10, TIMEOUT);
    assertThat(next).extracting(Delivery::id).containsExactly(Nodes.transaction(10, 2).id());
    assertThat(Nodes.deliveriesAfter(again, next.getLast().sequence(), 10, Duration.ZERO))
        .isEmpty();
  }

  @Test
  void changedArrayOfAFoundTransactionLeavesTheNodesCopyIntact() throws Exception {
    PeerNode node = nodes.start("gorse");
    Transaction transaction = Nodes.transaction(10, 1);
    byte[] submitted = transaction.bytes().clone();
    Nodes.submit(node, transaction);

    Arrays.fill(node.find(transaction.id()).orElseThrow().bytes(), (byte) 0);

    assertThat(node.find(transaction.id()).orElseThrow().bytes()).isEqualTo(submitted);
  }

  @Test
  void displacedNodeLeavesTheNodeFileOfItsSuccessor() throws Exception {
    PeerNode displaced = nodes.start("hazel");
    Path folder = root.resolve("hazel");
    Files.move(folder, root.resolve("away"));
    // Simulates the successor, which is another process.
    Files.createDirectory(folder);
    Files.createFile(folder.resolve("lock"));
    Path successor = Files.createFile(folder.resolve("node.json"));

    displaced.close();

    assertThat(successor).exists();
  }
}
