package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The command {@code check} on data folders and backups. */
@Timeout(120)
@Tag("system")
final class CheckCommandIT {

  private static final String SEGMENT = "tx_queue.db.log/0000000000000000001.log";

  @TempDir Path root;
  @AutoClose private LocalNodes nodes;
  private PeerNode node;

  @BeforeEach
  void startANodeWithThreeTransactions() throws Exception {
    nodes = new LocalNodes(root);
    node = nodes.start("alder", changes -> changes.address = AddressSettings.NOBODY);
    for (String text : new String[] {"one", "two", "three"}) {
      node.submit(Transaction.of(text.getBytes(StandardCharsets.UTF_8))).get(60, TimeUnit.SECONDS);
    }
  }

  private Map<Path, TxId> files() throws IOException {
    Map<Path, TxId> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, TxId.hash(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  @Test
  void runningNodeIsRefusedAndStoppedOneIsIntact() {
    CommandRun running = nodes.run("alder", "check");
    assertThat(running.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(running.err()).contains("a node is running");

    node.close();

    CommandRun stopped = nodes.run("alder", "check");
    assertThat(stopped.exitCode()).as(stopped.out()).isZero();
    assertThat(stopped.out()).startsWith("intact").contains("3 transactions read");
  }

  @Test
  void damageIsNamedWithARemedyAndNoFileChanges() throws Exception {
    node.close();
    Files.delete(root.resolve("alder").resolve(SEGMENT));
    Files.writeString(root.resolve("alder/cursors.mark"), "damaged");
    Map<Path, TxId> before = files();

    CommandRun text = nodes.run("alder", "check");
    CommandRun json = nodes.run("alder", "check", "--output", "json");

    assertThat(text.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(text.out())
        .contains(SEGMENT + " is missing: 3 transactions, sequences 1 to 3")
        .contains("remedy: start the node: it fetches")
        .contains("cursors.mark is damaged");
    JsonNode result = CliJson.parse(json.out().getBytes(StandardCharsets.UTF_8));
    assertThat(json.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(result.path("intact").asBoolean()).isFalse();
    assertThat(result.path("problems").path(1).path("lastSequence").asLong()).isEqualTo(3);
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void backupIsComparedWithItsManifest() throws Exception {
    Path backup = root.resolve("backup");
    assertThat(nodes.run("alder", "backup", backup.toString()).exitCode()).isZero();
    CommandRun intact = nodes.run("alder", "check", backup.toString());
    assertThat(intact.exitCode()).as(intact.out()).isZero();

    Files.writeString(backup.resolve("node.key"), "another key");

    CommandRun damaged = nodes.run("alder", "check", backup.toString());
    assertThat(damaged.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(damaged.out()).contains("node.key differs", "take a new backup");
  }

  @Test
  void backupWithoutItsManifestIsSaidToBeUnrestorable() throws Exception {
    Path backup = root.resolve("backup");
    assertThat(nodes.run("alder", "backup", backup.toString()).exitCode()).isZero();
    node.close();
    assertThat(nodes.run("alder", "check").err()).doesNotContain("manifest");
    assertThat(nodes.run("alder", "check", backup.toString()).err()).doesNotContain("manifest");

    Files.delete(backup.resolve("backup.json"));

    assertThat(nodes.run("alder", "check", backup.toString()).err())
        .contains("has no manifest", "checked as a node's data folder", "'restore' refuses it");
  }

  @Test
  void archiveIsCheckedWithoutBeingUnpackedByHand() throws Exception {
    Path archive = root.resolve("backup.tar");
    assertThat(nodes.run("alder", "backup", archive.toString()).exitCode()).isZero();
    node.close();
    CommandRun intact = nodes.run("alder", "check", archive.toString());
    assertThat(intact.exitCode()).as(intact.err()).isZero();
    assertThat(intact.out()).startsWith("intact").contains("3 transactions read");

    byte[] bytes = Files.readAllBytes(archive);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("three")] ^= 1;
    Files.write(archive, bytes);
    Map<Path, TxId> before = files();
    CommandRun damaged = nodes.run("alder", "check", archive.toString());
    assertThat(damaged.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(damaged.out())
        .contains(archive.resolve(SEGMENT) + " has damaged records: 1 transaction, sequence 3");
    assertThat(files()).isEqualTo(before);

    Files.write(archive, Arrays.copyOf(bytes, bytes.length / 2));
    CommandRun cut = nodes.run("alder", "check", archive.toString());
    assertThat(cut.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(cut.out()).contains(archive + " is cut off", "take a new backup");
  }

  @Test
  void fileThatPreventsAStartIsDamage() throws Exception {
    node.close();
    assertThat(nodes.run("alder", "network", "create", "acme").exitCode()).isZero();
    Files.writeString(root.resolve("alder/purpose"), "# none\n");
    CommandRun intact = nodes.run("alder", "check");
    assertThat(intact.exitCode()).as(intact.out()).isZero();

    for (String name :
        List.of(
            "node.key",
            "network/member.crt",
            "network/ca.crt",
            "network/network.json",
            "network/ca.key",
            "events.db",
            "purpose",
            "api.token",
            "api.tokens",
            "peers.db")) {
      Path file = root.resolve("alder").resolve(name);
      byte[] sound = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
      Files.write(file, new byte[Math.max(100, sound.length)]);

      CommandRun damaged = nodes.run("alder", "check");

      assertThat(damaged.exitCode()).as(name).isEqualTo(ExitCode.DAMAGED);
      assertThat(damaged.out()).startsWith(file + " is ");
      Files.write(file, sound);
    }
  }

  @Test
  void backupWithAnUnusableKeyIsNoSuccess() throws Exception {
    Files.write(root.resolve("alder/node.key"), new byte[200]);
    String archive = root.resolve("backup.tar").toString();

    CommandRun backup = nodes.run("alder", "backup", archive);
    CommandRun check = nodes.run("alder", "check", archive);
    CommandRun restore = nodes.run("birch", "restore", archive);

    assertThat(backup.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(backup.err()).contains("no node can start", "node.key");
    assertThat(check.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(check.out()).contains("node.key is unusable", "3 transactions read");
    assertThat(restore.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(root.resolve("birch").resolve(SEGMENT)).exists();
  }

  @Test
  void folderOfNoNodeIsRefused() {
    CommandRun run = nodes.run("nobody", "check");

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains("is neither a node's folder nor a backup");
  }

  @Test
  void damagedMemberListIsReportedButAHalfWrittenLineIsNot() throws Exception {
    node.close();
    assertThat(nodes.run("alder", "network", "create", "acme").exitCode()).isZero();
    Path statements = root.resolve("alder/network/statements");
    Files.writeString(statements, "half", StandardOpenOption.APPEND);
    assertThat(nodes.run("alder", "check").exitCode()).isZero();

    Files.writeString(statements, "x" + Files.readString(statements));
    Files.write(root.resolve("alder/network/removals"), new byte[100]);
    CommandRun damaged = nodes.run("alder", "check");

    assertThat(damaged.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(damaged.out())
        .contains("statements has 1 damaged line", "removals has 1 damaged line", "start the node");
  }

  @Test
  void encryptedKeyOfTheAuthorityIsIntactWithoutItsPassphrase() throws Exception {
    node.close();
    Networks.create(
        root.resolve("alder"), "acme", "alder", List.of(), false, "secret", Duration.ofDays(1));

    CommandRun run = nodes.run("alder", "check");

    assertThat(run.exitCode()).as(run.out()).isZero();
  }

  @Test
  void archiveInAnotherFormatIsNamedAndNotCalledDamaged() throws Exception {
    String archive =
        Files.write(root.resolve("monday.txz"), HexFormat.of().parseHex("fd377a585a000004"))
            .toString();

    for (String command : List.of("check", "restore")) {
      CommandRun run = nodes.run("birch", command, archive);

      assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
      assertThat(run.err()).contains("is packed with xz", "xz -dk").doesNotContain("damaged");
    }
  }

  @Test
  void damagedFileOfValuesIsFound() throws Exception {
    node.close();
    Path values = root.resolve("alder/values.db");
    try (Connection on = Database.connect(values, false)) {
      Sql.execute(on, "CREATE TABLE entries (key BLOB)");
    }
    assertThat(nodes.run("alder", "check").exitCode()).isZero();
    byte[] bytes = Files.readAllBytes(values);
    Arrays.fill(bytes, bytes.length / 2, bytes.length, (byte) 0x55);
    Files.write(values, bytes);

    CommandRun check = nodes.run("alder", "check");

    assertThat(check.exitCode()).isEqualTo(ExitCode.DAMAGED);
    assertThat(check.out()).contains("values.db is damaged", "delete it, and start the node");
  }

  @Test
  void damagedTopicIndexIsFoundAndItsRemedyRestoresTheMessages() throws Exception {
    String[] read = {"subscribe", "stock", "--after", "0", "--count", "1"};
    nodes.run("alder", "publish", "stock", "five");
    assertThat(nodes.run("alder", read).out()).contains("five");
    node.close();
    assertThat(nodes.run("alder", "check").exitCode()).isZero();
    Path index = root.resolve("alder/topics.db");
    try (Connection on = Database.connect(index, false)) {
      Sql.execute(on, "UPDATE entries SET listing = 'stoch'");
      // The change is still in the write-ahead log, as after a crash.
      assertThat(nodes.run("alder", "check").exitCode()).isEqualTo(ExitCode.DAMAGED);
    }
    Map<Path, TxId> before = files();

    assertThat(nodes.run("alder", "check").out())
        .contains("topics.db is damaged", "delete it, and start the node: it rebuilds");
    assertThat(files()).isEqualTo(before);

    Files.delete(index);
    node = nodes.start("alder", changes -> changes.address = AddressSettings.NOBODY);
    assertThat(nodes.run("alder", read).out()).contains("five");
  }
}
