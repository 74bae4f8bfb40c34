package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.Nodes.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.service.reading.GapException;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.engine.Storage;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.RepairConfig;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.disk.FolderId;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each fault of a single segment, index, table of contents or large file. With a peer, the node
 * gets everything back under its old sequence. Alone, it names exactly what is lost.
 *
 * <p>The log has 27 transactions in the segments 1, 11 and 21. Sequences 21 and 22 are large.
 */
@Tag("system")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SelfRepairIT {

  private static final int COUNT = 27;
  private static final int HEAD = 101;
  private static final int RECORD = 1_000;

  /** The size of the record of a large transaction with 17 chunks. */
  private static final int LARGE_RECORD = HEAD + 8 + 17 * 32;

  private static final String FIRST = "tx_queue.db.log/0000000000000000001.log";
  private static final String SECOND = "tx_queue.db.log/0000000000000000011.log";
  private static final String LAST = "tx_queue.db.log/0000000000000000021.log";
  private static final String TABLE = "tx_queue.db.toc/0000000000000000011.toc";
  private static final String LARGE = "tx_queue.db.large/1";
  private static final String OTHER_LARGE = "tx_queue.db.large/2";

  interface Harm {
    void to(Path folder) throws IOException;
  }

  /**
   * @param state "stopped" or "killed"
   * @param lostAlone the sequences that only a peer can restore
   */
  record Fault(String name, String state, Harm harm, List<Long> lostAlone) {
    @Override
    public String toString() {
      return state + ": " + name;
    }
  }

  private record Running(PeerNode node, TransactionStore store) implements AutoCloseable {
    @Override
    public void close() {
      node.close();
    }
  }

  private final List<Transaction> bodies = new ArrayList<>();
  private Path root;
  private Nodes nodes;
  private PeerNode peer;
  private List<Delivery> original;
  private int copies;

  private static Stream<Fault> faults() {
    int lastSmall = 2 * LARGE_RECORD + 4 * RECORD;
    return Stream.of(
        stopped("bit in a body", flip(SECOND, RECORD + 500), 12, 12),
        stopped("bit in a head", flip(SECOND, RECORD + 20), 12, 12),
        stopped("zeroed page", zero(SECOND, 4_096, 8_192), 15, 19),
        stopped("segment cut", cut(SECOND, 5 * RECORD + 1), 16, 20),
        stopped("segment cut between records", cut(SECOND, 5 * RECORD), 16, 20),
        stopped("segment emptied", cut(SECOND, 0), 11, 20),
        stopped("segment deleted", delete(FIRST), 1, 10),
        stopped("newest segment deleted", delete(LAST), 23, 27),
        stopped("segments swapped", swap(FIRST, SECOND), 0, -1),
        stopped("bit in an index entry", flip(SECOND, 10 * RECORD + 60), 0, -1),
        stopped("bit in an index slot", flip(SECOND, 10 * RECORD + 10 * 48 + 3), 0, -1),
        stopped("index zeroed", zero(SECOND, 10 * RECORD, Integer.MAX_VALUE), 0, -1),
        stopped("bit in a table of contents", flip(TABLE, 200), 0, -1),
        stopped("bit in the record of a large file", flip(LAST, HEAD + 3), 0, -1),
        stopped("bit in a large file", flip(LARGE, 600_000), 21, 21),
        stopped("large file cut", cut(LARGE, 600_000), 21, 21),
        stopped("large file deleted", delete(LARGE), 21, 21),
        stopped("large files swapped", swap(LARGE, OTHER_LARGE), 0, -1),
        killed("bit in the last body", flip(LAST, lastSmall + RECORD - 1), 27, 27),
        killed("bit in a head", flip(LAST, lastSmall - RECORD + 20), 26, 26),
        killed("open segment cut", cut(LAST, lastSmall - 1), 26, 27),
        killed("open segment swapped", swap(SECOND, LAST), 0, -1));
  }

  private static Fault stopped(String name, Harm harm, long from, long through) {
    return new Fault(name, "stopped", harm, LongStream.rangeClosed(from, through).boxed().toList());
  }

  private static Fault killed(String name, Harm harm, long from, long through) {
    return new Fault(name, "killed", harm, LongStream.rangeClosed(from, through).boxed().toList());
  }

  private static Harm flip(String file, int offset) {
    return folder -> {
      byte[] bytes = Files.readAllBytes(folder.resolve(file));
      bytes[offset] ^= 1;
      Files.write(folder.resolve(file), bytes);
    };
  }

  private static Harm zero(String file, int from, int to) {
    return folder -> {
      byte[] bytes = Files.readAllBytes(folder.resolve(file));
      Arrays.fill(bytes, from, Math.min(to, bytes.length), (byte) 0);
      Files.write(folder.resolve(file), bytes);
    };
  }

  private static Harm cut(String file, int length) {
    return folder ->
        Files.write(
            folder.resolve(file), Arrays.copyOf(Files.readAllBytes(folder.resolve(file)), length));
  }

  private static Harm delete(String file) {
    return folder -> Files.delete(folder.resolve(file));
  }

  private static Harm swap(String one, String other) {
    return folder -> {
      Files.move(folder.resolve(one), folder.resolve("swap"));
      Files.move(folder.resolve(other), folder.resolve(one));
      Files.move(folder.resolve("swap"), folder.resolve(other));
    };
  }

  @BeforeAll
  void fillANodeAndItsPeer(@TempDir Path folder) throws Exception {
    root = folder;
    nodes = new Nodes(root);
    peer = nodes.start("peer");
    try (Running running = start("stopped", peer)) {
      Nodes.awaitReachable(1, running.node(), peer);
      for (int sequence = 1; sequence <= COUNT; sequence++) {
        boolean isLarge = sequence == 21 || sequence == 22;
        Transaction body = Nodes.transaction(isLarge ? (1 << 20) + 1 : RECORD - HEAD, sequence);
        bodies.add(body);
        // The last submission is the node's own, which flushes everything before it.
        Nodes.submit(sequence % 3 == 0 ? running.node() : peer, body);
        Nodes.awaitHeld(body, running.node(), peer);
      }
      original = Nodes.deliveriesAfter(running.node(), 0, 100, Duration.ZERO);
      assertThat(original).hasSize(COUNT);
      Files.createDirectory(root.resolve("killed"));
      for (String part : List.of("tx_queue.db.log", "tx_queue.db.toc", "tx_queue.db.large")) {
        copy(root.resolve("stopped").resolve(part), root.resolve("killed").resolve(part));
      }
    }
    // The log is as a kill leaves it. The other files come last, when they no longer change.
    copy(root.resolve("stopped"), root.resolve("killed"));
  }

  @AfterAll
  void stopThePeer() {
    nodes.close();
  }

  /** Copies the files that the target does not have. */
  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.notExists(target)) {
          Files.copy(file, target);
        }
      }
    }
  }

  private Running start(String name, PeerNode... bootstrap) throws Exception {
    RepairConfig quick = new RepairConfig(1L << 30, Duration.ofHours(1), SOON);
    List<TransactionStore> opened = new ArrayList<>();
    Storage.Factory smallSegments =
        (dataDir, queueFile, config, sink, committed) -> {
          var small = config.withMaxSegmentBytes(10 * RECORD).withRepair(quick);
          opened.add(TransactionStore.open(dataDir, queueFile, small, sink, committed));
          return opened.getFirst();
        };
    NodeSettings settings = nodes.settings(name, bootstrap);
    PeerNode node = Assemblies.withStore(settings, StartupLog.SILENT, smallSegments).start();
    return new Running(node, opened.getFirst());
  }

  /** Returns the name of a harmed copy of the node, which knows no peer. */
  private String harmed(Fault fault) throws Exception {
    String name = "copy-" + ++copies;
    copy(root.resolve(fault.state()), root.resolve(name));
    Files.delete(root.resolve(name).resolve(FileNames.PEERS));
    // Each copy stands for the original, and must not learn from the peer of the copies before it.
    Files.delete(root.resolve(name).resolve(FolderId.FILE));
    assertThat(problems(name)).as("before the fault").isEmpty();
    fault.harm().to(root.resolve(name));
    return name;
  }

  private List<FolderCheck.Problem> problems(String name) throws Exception {
    Path folder = root.resolve(name);
    return FolderCheck.examine(
            folder, folder.resolve(TransactionStore.QUEUE_FILE), _ -> Map.of(), (_, _) -> {})
        .problems();
  }

  private static void soon(Callable<Boolean> condition) {
    await().atMost(SOON).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  /** Reads like a subscriber that goes on after a gap; returns the sequences that it missed. */
  private List<Long> readAll(PeerNode node) throws Exception {
    List<Long> missed = new ArrayList<>();
    for (long cursor = 0; cursor < COUNT; cursor++) {
      Delivery expected = original.get((int) cursor);
      try {
        assertThat(Nodes.deliveriesAfter(node, cursor, 1, SOON)).containsExactly(expected);
        Transaction body = bodies.get((int) cursor);
        node.find(body.id())
            .ifPresentOrElse(
                found -> assertThat(Arrays.equals(found.bytes(), body.bytes())).isTrue(),
                () -> missed.add(expected.sequence()));
      } catch (GapException lost) {
        LongStream.rangeClosed(cursor + 1, lost.gap().through()).forEach(missed::add);
        cursor = lost.gap().through() - 1;
      }
    }
    return missed;
  }

  @ParameterizedTest
  @MethodSource("faults")
  void withAPeerEverythingComesBackUnderItsSequence(Fault fault) throws Exception {
    String name = harmed(fault);
    assertThat(problems(name)).isNotEmpty();

    try (Running running = start(name, peer)) {
      assertThat(readAll(running.node())).isEmpty();

      soon(() ->
          running.store().scrubPasses() > 0 && running.store().status().awaitingRepair() == 0);
      assertThat(running.store().gaps().all()).isEmpty();
      assertThat(running.store().lastSequence()).isEqualTo(COUNT);
    }
    assertThat(problems(name)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aloneTheNodeNamesWhatIsLost(Fault fault) throws Exception {
    String name = harmed(fault);

    try (Running running = start(name)) {
      long lost = fault.lostAlone().size();
      soon(() -> running.store().scrubPasses() > 0);
      soon(() -> running.store().status().awaitingRepair() == lost);

      assertThat(readAll(running.node())).isEqualTo(fault.lostAlone());
    }
    assertThat(problems(name).stream().mapToLong(FolderCheck.Problem::transactions).sum())
        .isEqualTo(fault.lostAlone().size());
  }
}
