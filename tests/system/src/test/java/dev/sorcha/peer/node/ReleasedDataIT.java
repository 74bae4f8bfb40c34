package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.backup.Restore;
import dev.sorcha.peer.support.ReleasedData;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data folders and a backup that version 0.1.0 of commit 0fdb649 wrote. Every later version opens
 * them in full.
 */
@Tag("system")
class ReleasedDataIT {

  private static final int IN_OUTBOX = 10;

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @ParameterizedTest
  @ValueSource(strings = {"killed", "stopped"})
  void dataFoldersOpenInFull(String name) throws Exception {
    ReleasedData.forgetPeers(ReleasedData.unpack(name, root));
    PeerNode node = nodes.start(name);

    assertThat(Nodes.deliveriesAfter(node, 0, 100, Duration.ZERO))
        .extracting(ReleasedDataIT::line)
        .isEqualTo(ReleasedData.deliveries());
    assertIsWhole(node);
  }

  @Test
  void backupsRestoreInFull() throws Exception {
    Path folder = root.resolve("restored");
    Restore.into(
        ReleasedData.unpack("backup", root), folder, folder.resolve("tx_queue.db"), _ -> {});
    ReleasedData.forgetPeers(folder);
    PeerNode node = nodes.start("restored");

    assertThat(Nodes.deliveriesAfter(node, 0, 100, Duration.ZERO))
        .extracting(ReleasedDataIT::line)
        .isEqualTo(ReleasedData.deliveries());
    assertIsWhole(node);
  }

  private static void assertIsWhole(PeerNode node) throws Exception {
    assertThat(node.id().hex()).isEqualTo(ReleasedData.ID);
    assertThat(Nodes.status(node).outbox()).isEqualTo(IN_OUTBOX);
    for (Delivery delivery : Nodes.deliveriesAfter(node, 0, 100, Duration.ZERO)) {
      assertThat(node.find(delivery.id()).orElseThrow().size()).isEqualTo(delivery.sizeBytes());
    }
  }

  private static String line(Delivery delivery) {
    return delivery.sequence() + " " + delivery.id().hex() + " " + delivery.sizeBytes();
  }
}
