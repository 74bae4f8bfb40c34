package dev.sorcha.peer.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.store.disk.DiskFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts, backups and restores of nodes whose database is not where the settings say. */
@Timeout(180)
@Tag("system")
final class DatabaseLocationIT {

  private static final String OUTSIDE = "data/tx_queue.db";

  @TempDir Path root;
  @AutoClose private LocalNodes nodes;

  @BeforeEach
  void begin() {
    nodes = new LocalNodes(root);
  }

  private PeerNode start(String name) throws Exception {
    return nodes.start(name, _ -> {});
  }

  private PeerNode start(String name, String database) throws Exception {
    return nodes.start(name, changes -> changes.queueFile = root.resolve(database));
  }

  private static Transaction submit(PeerNode node, String text) throws Exception {
    Transaction transaction = Transaction.of(text.getBytes(UTF_8));
    node.submit(transaction).get(60, TimeUnit.SECONDS);
    return transaction;
  }

  private CommandRun succeeds(String node, String... command) {
    return nodes.run(node, command).succeeded();
  }

  private String file(String name) {
    return root.resolve(name).toString();
  }

  private String health(String node) {
    return nodes.run(node, "health", "--output", "json").out();
  }

  private void awaitFinding(String node, String... texts) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(health(node)).contains(texts));
  }

  @Test
  void restoredOutboxIsUsedAndTheOldDatabaseCanBeRescued() throws Exception {
    PeerNode old = start("old", OUTSIDE);
    Transaction before = submit(old, "before the backup");
    succeeds("old", "backup", file("monday.tar"));
    Transaction after = submit(old, "after the backup");
    old.close();
    succeeds("new", "restore", file("monday.tar"));

    PeerNode restored = start("new", OUTSIDE);

    assertThat(restored.find(before.id())).contains(before);
    assertThat(restored.find(after.id())).isEmpty();
    awaitFinding("new", "storage.elsewhere", "storage.unused", OUTSIDE);
    assertThat(succeeds("new", "backup", file("tuesday.tar")).err()).contains(OUTSIDE);

    rescue();

    assertThat(restored.find(after.id())).contains(after);
    assertThat(outbox("new")).containsExactly(before.id().hex(), after.id().hex());
    await().atMost(Duration.ofMinutes(1)).until(() -> !health("new").contains("storage.unused"));
  }

  @Test
  void settingThatReturnsAfterARestoreStrandsNoOutbox() throws Exception {
    PeerNode old = start("old", OUTSIDE);
    Transaction before = submit(old, "before the backup");
    succeeds("old", "backup", file("monday.tar"));
    old.close();
    succeeds("new", "restore", file("monday.tar"));
    PeerNode withoutSetting = start("new");
    Transaction after = submit(withoutSetting, "after the restore");
    withoutSetting.close();

    start("new", OUTSIDE);

    assertThat(outbox("new")).containsExactly(before.id().hex(), after.id().hex());
  }

  @Test
  void messageRescuedInAPrivateNetworkWaitsInTheOutboxAfterARestart() throws Exception {
    succeeds("old", "network", "create", "acme");
    PeerNode old = start("old", OUTSIDE);
    succeeds("old", "backup", file("monday.tar"));
    succeeds("old", "publish", "orders", "after the backup");
    List<String> waiting = outbox("old");
    old.close();
    succeeds("new", "restore", file("monday.tar"));
    PeerNode restored = start("new", OUTSIDE);

    rescue();
    restored.close();
    start("new", OUTSIDE);

    assertThat(outbox("new")).hasSize(1).isEqualTo(waiting);
  }

  @Test
  void rescueLeavesADatabaseInPlaceUntilTheNodeHasAllOfIt() throws Exception {
    PeerNode old = start("old", OUTSIDE);
    succeeds("old", "backup", file("monday.tar"));
    Transaction large = submit(old, "x".repeat(2 << 20));
    Transaction small = submit(old, "small");
    old.close();
    succeeds("new", "restore", file("monday.tar"));
    PeerNode limited =
        nodes.start(
            "new",
            changes -> {
              changes.queueFile = root.resolve(OUTSIDE);
              changes.gossip = changes.gossip.withMaxTransactionBytes(1 << 20);
            });

    for (String other : List.of("new/tx_queue.db", "data/mistyped.db")) {
      assertThat(nodes.run("new", "rescue", file(other)).err()).contains("no unused database");
    }
    CommandRun partly = nodes.run("new", "rescue", file(OUTSIDE));

    assertThat(root.resolve("data/mistyped.db")).doesNotExist();
    assertThat(partly.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(partly.err()).contains("only partly rescued", "MaxTransactionSize");
    assertThat(partly.out()).contains("1 transaction, 1 of them new, 1 submitted again");
    assertThat(outbox("new")).containsExactly(small.id().hex());

    limited.close();
    PeerNode raised = start("new", OUTSIDE);
    rescue();

    assertThat(raised.find(large.id())).contains(large);
    assertThat(outbox("new")).containsExactlyInAnyOrder(small.id().hex(), large.id().hex());
  }

  @Test
  void rescueSaysThatADamagedDatabaseHasForgottenItsOutbox() throws Exception {
    PeerNode old = start("old", OUTSIDE);
    succeeds("old", "backup", file("monday.tar"));
    Transaction order = submit(old, "order");
    old.close();
    succeeds("new", "restore", file("monday.tar"));
    Files.write(root.resolve(OUTSIDE), new byte[8_192], StandardOpenOption.WRITE);
    start("new", OUTSIDE);

    CommandRun rescued = succeeds("new", "rescue", file(OUTSIDE));

    assertThat(rescued.err()).contains("discarded dead letters");
    assertThat(outbox("new")).containsExactly(order.id().hex());
  }

  /** Runs the command that the finding of the node "new" suggests. */
  private void rescue() throws Exception {
    String database = root.toRealPath().resolve(OUTSIDE).toString();
    awaitFinding("new", "sorcha-peer rescue " + database);

    succeeds("new", "rescue", database);

    assertThat(DiskFiles.list(root.resolve("data"), ".*"))
        .singleElement()
        .satisfies(folder -> assertThat(folder.resolve("tx_queue.db")).isRegularFile());
  }

  private List<String> outbox(String node) {
    return succeeds(node, "outbox", "--limit", "0", "-o", "csv").lines().stream()
        .skip(1)
        .map(line -> line.substring(0, line.indexOf(',')))
        .toList();
  }

  @Test
  void commandsAndAStartWithoutTheSettingFindTheDatabase() throws Exception {
    PeerNode first = start("node", OUTSIDE);
    Transaction order = submit(first, "order");
    first.close();

    assertThat(succeeds("node", "check").out()).contains("1 transaction");
    succeeds("node", "backup", file("monday"));
    assertThat(succeeds("node", "check", file("monday")).out()).contains("1 transaction");
    succeeds("restored", "restore", "--queue-file", file("disk/ledger.db"), file("monday"));

    assertThat(start("restored").find(order.id())).contains(order);
    assertThat(start("node").find(order.id())).contains(order);
    assertThat(root.resolve("node/tx_queue.db")).doesNotExist();
  }

  @Test
  void addedSettingKeepsTheDatabaseUntilItIsMoved() throws Exception {
    PeerNode first = start("node");
    Transaction order = submit(first, "order");
    first.close();

    PeerNode second = start("node", OUTSIDE);
    assertThat(second.find(order.id())).contains(order);
    awaitFinding("node", "storage.elsewhere");
    second.close();
    Files.createDirectories(root.resolve("data"));
    for (Path each : DiskFiles.list(root.resolve("node"), "tx_queue\\.db.*")) {
      Files.move(each, root.resolve("data").resolve(each.getFileName()));
    }

    assertThat(start("node", OUTSIDE).find(order.id())).contains(order);
    assertThat(health("node")).contains("findings").doesNotContain("storage.");
  }

  @Test
  void nodeStartsAlthoughAnotherOneHoldsItsEarlierDatabase() throws Exception {
    start("node", OUTSIDE).close();
    Transaction other = submit(start("other", OUTSIDE), "of the other node");

    assertThat(start("node").find(other.id())).isEmpty();
    assertThat(health("node")).contains("findings").doesNotContain("storage.unused");
  }

  @Test
  void movedFolderStartsAndNamesTheDatabaseThatItLeftBehind() throws Exception {
    PeerNode first = start("node", OUTSIDE);
    submit(first, "order");
    first.close();
    Files.move(root.resolve("node"), root.resolve("moved"));

    CommandRun refused = nodes.run("moved", "backup", file("monday"));
    start("moved");

    assertThat(refused.err()).contains(OUTSIDE, "--queue-file");
    awaitFinding("moved", "storage.unused", OUTSIDE);
  }
}
