package dev.sorcha.peer.app.demo.criteria;

import dev.sorcha.peer.app.demo.DemoNetwork;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.memory.ProcessMemory;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.StoredPeer.Standing;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/**
 * Measures the memory of a process with one node that knows many peers. The node reads its table
 * from a file, as after a restart. All addresses are on loopback without a listener, so no other
 * machine is contacted.
 */
final class FullTable {

  /**
   * Rows in the file per row in the table. Buckets fill unevenly, so more rows are offered than
   * fit.
   */
  private static final int OFFERED_FOR_EACH = 4;

  /**
   * The table need not be completely full, because the criterion is about the order of magnitude.
   */
  private static final double FILLED = 0.95;

  /** Time for the node to dial and check peers as usual. */
  private static final Duration TO_SETTLE = Duration.ofSeconds(3);

  private FullTable() {}

  static BenchFigures.Memory measure(int peers)
      throws IOException, StoreException, StartException, InterruptedException {
    Path folder = Files.createTempDirectory("sorcha-peer-bench-");
    // ^C removes the folder, too.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> DemoNetwork.delete(folder), "bench-clean-up"));
    try {
      fill(folder, OFFERED_FOR_EACH * peers);
      return measure(folder, peers);
    } finally {
      DemoNetwork.delete(folder);
    }
  }

  private static BenchFigures.Memory measure(Path folder, int peers)
      throws IOException, StartException, InterruptedException {
    NodeSettings settings =
        NodeSettings.defaults("full", folder)
            .with(changes -> {
              changes.listenHost = "127.0.0.1";
              changes.anyPorts();
            });
    try (PeerNode node = PeerNode.start(settings, StartupLog.SILENT)) {
      int known = DemoNetwork.status(node).peers().size();
      Thread.sleep(TO_SETTLE);
      return known < FILLED * peers
          ? new BenchFigures.Memory(Double.POSITIVE_INFINITY, known, "nothing")
          : now(known);
    }
  }

  /** Resident memory as the system reports it; otherwise the memory that the JVM counts. */
  private static BenchFigures.Memory now(int known) {
    OptionalLong resident = ProcessMemory.residentBytes();
    return resident.isPresent()
        ? new BenchFigures.Memory(resident.getAsLong() / 1e6, known, "resident memory")
        : new BenchFigures.Memory(ProcessMemory.committedBytes() / 1e6, known, "heap and the like");
  }

  private static void fill(Path folder, int count) throws StoreException {
    Random random = new Random(1);
    Instant now = Instant.now();
    List<StoredPeer> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rows.add(row(i, random, now));
    }
    TransactionStore store =
        TransactionStore.open(
            folder,
            folder.resolve("tx_queue.db"),
            StoreConfig.DEFAULT,
            input -> {},
            deliveries -> {});
    store.save(new Change.Peers(List.of(), rows));
    store.close();
  }

  private static StoredPeer row(int number, Random random, Instant now) {
    byte[] id = new byte[32];
    random.nextBytes(id);
    String host =
        "127." + (1 + number / 62_500) + "." + number / 250 % 250 + "." + (1 + number % 250);
    return new StoredPeer(
        new PeerInfo(
            new PeerId(HexFormat.of().formatHex(id)),
            host,
            1,
            List.of(Transport.values()),
            new Capabilities(true, true, 1 << 20)),
        number % 2 == 0 ? Standing.TRIED : Standing.NEW,
        false,
        host,
        now,
        Optional.of(now),
        Optional.of(now),
        0,
        false,
        0,
        Optional.empty());
  }
}
