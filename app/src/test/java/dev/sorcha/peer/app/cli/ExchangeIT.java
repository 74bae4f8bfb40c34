package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.store.Delivery;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes without any link that exchange transactions by files. */
@Timeout(120)
@Tag("system")
final class ExchangeIT {

  @TempDir Path root;
  @AutoClose private LocalNodes nodes;
  private PeerNode harbour;
  private PeerNode island;

  @BeforeEach
  void begin() throws StartException {
    nodes = new LocalNodes(root);
    harbour = start("harbour");
    island = start("island");
  }

  private PeerNode start(String name) throws StartException {
    return nodes.start(name, changes -> changes.address = AddressSettings.NOBODY);
  }

  private static void submit(PeerNode node, String name, int from, int to) throws Exception {
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (int i = from; i < to; i++) {
      all.add(node.submit(Transaction.of((name + i).getBytes(StandardCharsets.UTF_8))));
    }
    CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
  }

  private static Transaction submitLarge(PeerNode node) throws Exception {
    byte[] bytes = new byte[(5 << 20) + 17];
    new Random(1).nextBytes(bytes);
    Transaction large = Transaction.of(bytes);
    node.submit(large).get(60, TimeUnit.SECONDS);
    return large;
  }

  /** All deliveries to an application, in order. */
  private static List<TxId> delivered(PeerNode node) throws Exception {
    return NodeServices.of(node).reader().readAfter(0, 0, 0, 4_096, Duration.ZERO).rows().stream()
        .map(Delivery::id)
        .toList();
  }

  private String file(String name) {
    return root.resolve(name).toString();
  }

  private void succeeds(String node, String... command) {
    CommandRun run = nodes.run(node, command);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
  }

  @Test
  void neighbourOnRestGetsAWholeImportAlthoughTheImporterRestarts() throws Exception {
    submit(harbour, "harbour", 0, 2_500);
    succeeds("harbour", "export", file("harbour.sorcha"));
    int port = island.peerAddress().port();
    PeerNode branch =
        nodes.start(
            "branch",
            changes -> {
              changes.address = AddressSettings.NOBODY;
              changes.bootstrap = LocalNodes.at(port);
              changes.served = Set.of();
              changes.link =
                  changes.link.withLadder(changes.link.ladder().withPreferred(Transport.REST));
            });
    await().atMost(Duration.ofMinutes(1)).until(() -> island.status().get().reachable() == 1);

    succeeds("island", "import", file("harbour.sorcha"));
    island.close();
    nodes.start(
        "island",
        changes -> {
          changes.address = AddressSettings.NOBODY;
          changes.port = port;
        });

    await().atMost(Duration.ofMinutes(1)).until(() -> delivered(branch).size() >= 2_500);
    assertThat(delivered(branch)).containsExactlyInAnyOrderElementsOf(delivered(harbour));
  }

  @Test
  void nodesThatExchangeExportsHaveTheSame() throws Exception {
    submit(harbour, "harbour", 0, 1_500);
    submit(harbour, "both", 0, 50);
    Transaction large = submitLarge(harbour);
    submit(harbour, "harbour", 1_500, 1_600);
    submit(island, "both", 0, 50);
    submit(island, "island", 0, 200);

    succeeds("harbour", "export", file("harbour.sorcha"));
    succeeds("island", "import", file("harbour.sorcha"));
    succeeds("island", "export", file("island.sorcha"));
    succeeds("harbour", "import", file("island.sorcha"));

    List<TxId> atHarbour = delivered(harbour);
    assertThat(atHarbour).hasSize(1_851).doesNotHaveDuplicates().contains(large.id());
    assertThat(delivered(island)).containsExactlyInAnyOrderElementsOf(atHarbour);
    assertThat(island.find(large.id())).contains(large);
    List<TxId> order = new ArrayList<>(delivered(island));
    order.retainAll(atHarbour.subList(0, 1_500));
    assertThat(order).as("order of delivery").isEqualTo(atHarbour.subList(0, 1_500));
  }

  @Test
  void interruptedExportAndImportContinue() throws Exception {
    submit(harbour, "first", 0, 3_000);
    String file = file("all.sorcha");
    succeeds("harbour", "export", file);
    byte[] whole = Files.readAllBytes(Path.of(file));
    cut(Path.of(file), whole.length / 2);

    CommandRun cut = nodes.run("island", "import", file);
    assertThat(cut.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(cut.err()).contains("ends early");
    assertThat(delivered(island)).hasSizeBetween(1_000, 2_000);

    submit(harbour, "later", 0, 10);
    CommandRun rest = nodes.run("harbour", "export", file);
    assertThat(rest.out()).as(rest.err()).contains("3010 transactions (1").contains("of them new");
    succeeds("island", "import", file);
    assertThat(delivered(island)).isEqualTo(delivered(harbour));
    assertThat(nodes.run("island", "import", file).out()).contains("3010 transactions, 0 of them");
  }

  private static void cut(Path file, long length) throws IOException {
    try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
      channel.truncate(length);
    }
  }

  @Test
  void rangeIsExported() throws Exception {
    submit(harbour, "one", 0, 10);
    List<Delivery> all =
        NodeServices.of(harbour).reader().readAfter(0, 0, 0, 100, Duration.ZERO).rows();

    succeeds(
        "harbour",
        "export",
        "--after",
        "" + all.get(2).sequence(),
        "--through",
        "" + all.get(6).sequence(),
        file("some"));
    succeeds("island", "import", file("some"));

    assertThat(delivered(island)).isEqualTo(delivered(harbour).subList(3, 7));
  }

  @Test
  void bundlesBringExactlyWhatIsMissing() throws Exception {
    submit(harbour, "both", 0, 1_000);
    succeeds("harbour", "export", file("all"));
    succeeds("island", "import", file("all"));
    submit(harbour, "harbour", 0, 300);
    Transaction large = submitLarge(harbour);
    submit(island, "island", 0, 200);

    succeeds("island", "sketch", "--symbols", "16", file("small"));
    CommandRun refused = nodes.run("harbour", "bundle", "--for", file("small"), file("bundle"));
    assertThat(refused.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(refused.err()).contains("the sketch has too few symbols, 16");
    Matcher larger =
        Pattern.compile("'sorcha-peer sketch --symbols (\\d+) FILE'").matcher(refused.err());
    assertThat(larger.find()).as(refused.err()).isTrue();
    assertThat(root.resolve("bundle")).doesNotExist();

    succeeds("island", "sketch", file("island.sketch"));
    CommandRun bundled =
        nodes.run("harbour", "bundle", "--for", file("island.sketch"), file("bundle"));
    assertThat(bundled.out()).as(bundled.err()).contains("  301 transactions");
    assertThat(nodes.run("island", "import", file("bundle")).out())
        .contains("  301 transactions, 301 of them new");
    succeeds("harbour", "sketch", file("harbour.sketch"));
    succeeds("island", "bundle", "--for", file("harbour.sketch"), file("back"));
    succeeds("harbour", "import", file("back"));

    List<TxId> atHarbour = delivered(harbour);
    assertThat(atHarbour).hasSize(1_501).doesNotHaveDuplicates().contains(large.id());
    assertThat(delivered(island)).containsExactlyInAnyOrderElementsOf(atHarbour);
  }

  /** Peers may have had old transactions, and would fetch and deliver them again. */
  @Test
  void linkedNodeFetchesImportedTransactionsButNoOldOnes() throws Exception {
    PeerNode pier =
        nodes.start(
            "pier",
            changes -> {
              changes.address = AddressSettings.NOBODY;
              changes.bootstrap = LocalNodes.at(island.peerAddress().port());
            });
    submit(harbour, "new", 0, 100);
    succeeds("harbour", "export", file("new"));
    Path old = root.resolve("old");
    Transaction first = Transaction.of("old".getBytes(StandardCharsets.UTF_8));
    try (OutputStream out = Files.newOutputStream(old)) {
      TransactionWriter writer =
          TransactionWriter.begin(
              out, new FileHead(FileHead.Kind.TRANSACTIONS, 7, harbour.id(), "", 0, 0, 0, 0));
      writer.add(1, Instant.now().minus(Duration.ofDays(8)).toEpochMilli(), first);
      writer.end(1, 0);
    }

    CommandRun kept = nodes.run("island", "import", old.toString());
    assertThat(kept.err())
        .contains("1 transaction older than 7 days will stay on this node")
        .contains("'sorcha-peer import --offer-old FILE --data-dir " + root.resolve("island"));
    succeeds("island", "import", file("new"));

    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(delivered(pier)).hasSizeGreaterThanOrEqualTo(100));
    assertThat(delivered(pier)).containsExactlyInAnyOrderElementsOf(delivered(harbour));
    assertThat(delivered(island)).hasSize(101).startsWith(first.id());
    succeeds("island", "import", "--offer-old", old.toString());
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(delivered(pier)).contains(first.id()));
  }

  @Test
  void swappedFilesAreNamed() throws Exception {
    submit(harbour, "one", 0, 10);
    succeeds("island", "sketch", file("sketch"));
    succeeds("harbour", "bundle", "--for", file("sketch"), file("bundle"));
    assertThat(Files.getPosixFilePermissions(Path.of(file("sketch"))))
        .doesNotContain(PosixFilePermission.OTHERS_READ);
    assertThat(Files.getPosixFilePermissions(Path.of(file("bundle"))))
        .doesNotContain(PosixFilePermission.OTHERS_READ);

    assertThat(nodes.run("island", "import", file("sketch")).err()).contains("is a sketch");
    assertThat(nodes.run("harbour", "bundle", "--for", file("bundle"), file("sketch")).err())
        .contains("has transactions (expected: a sketch");
    assertThat(nodes.run("harbour", "export", file("sketch")).err()).contains("write to another");
    assertThat(nodes.run("harbour", "sketch", file("bundle")).err()).contains("is no sketch");
    succeeds("island", "import", file("bundle"));
    assertThat(delivered(island)).isEqualTo(delivered(harbour));
  }

  @Test
  void damagedTransactionIsReportedAndLeftOut() throws Exception {
    submit(harbour, "one", 0, 10);
    Path file = root.resolve("all");
    succeeds("harbour", "export", file.toString());
    byte[] bytes = Files.readAllBytes(file);
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("one4");
    bytes[at] ^= 1;
    Files.write(file, bytes);

    CommandRun run = nodes.run("island", "import", file.toString());

    TxId damaged = TxId.hash("one4".getBytes(StandardCharsets.UTF_8));
    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains(damaged + " is left out").contains("1 damaged transactions");
    assertThat(delivered(island)).hasSize(9).doesNotContain(damaged);
  }

  @Test
  void otherFilesAreNeitherReadNorOverwritten() throws Exception {
    submit(harbour, "one", 0, 1);
    Path letter = Files.writeString(root.resolve("letter.txt"), "Dear node");

    CommandRun read = nodes.run("island", "import", letter.toString());
    assertThat(read.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(read.err().lines()).singleElement().asString().contains("letter.txt: is no export");
    CommandRun written = nodes.run("harbour", "export", letter.toString());
    assertThat(written.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(written.err()).contains("write to another file");
    assertThat(letter).hasContent("Dear node");
    assertThat(nodes.run("island", "import", file("none")).err()).contains("none: no such file");
  }
}
