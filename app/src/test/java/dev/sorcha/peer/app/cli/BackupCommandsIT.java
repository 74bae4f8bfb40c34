package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.support.Folders;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups and exports of nodes whose folders were moved, copied or set back. */
@Timeout(120)
@Tag("system")
final class BackupCommandsIT {

  @TempDir Path root;
  @AutoClose private LocalNodes nodes;

  @BeforeEach
  void begin() {
    nodes = new LocalNodes(root);
  }

  private PeerNode start(String name) throws Exception {
    return nodes.start(name, changes -> changes.address = AddressSettings.NOBODY);
  }

  private static Transaction submit(PeerNode node, String text) throws Exception {
    Transaction transaction = Transaction.of(text.getBytes(StandardCharsets.UTF_8));
    node.submit(transaction).get(60, TimeUnit.SECONDS);
    return transaction;
  }

  private CommandRun succeeds(String node, String... command) {
    return nodes.run(node, command).succeeded();
  }

  private String file(String name) {
    return root.resolve(name).toString();
  }

  private void copy(String from, String to) throws Exception {
    Folders.copy(root.resolve(from), root.resolve(to), StandardCopyOption.COPY_ATTRIBUTES);
  }

  @Test
  void standardOutputRestoresFromStandardInputWithTheTokens() throws Exception {
    Transaction order = submit(start("old"), "order");
    succeeds("old", "token", "add", "billing", "--rights", "read");
    CommandRun backup = succeeds("old", "backup", "-");

    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    Map<String, String> service =
        Map.of("SORCHA_PEER_DATA_DIR", file("new"), "SORCHA_PEER_SERVICE_DIR", file("new"));
    Console console =
        new Console(new ByteArrayInputStream(backup.outBytes()), out, out, service, false);

    assertThat(Cli.run(console, "restore", "-")).isZero();
    assertThat(backup.err()).contains("1 transaction,");
    assertThat(said.toString(StandardCharsets.UTF_8)).contains("systemctl start sorcha-peer");
    assertThat(root.resolve("new/api.tokens"))
        .hasSameTextualContentAs(root.resolve("old/api.tokens"));
    assertThat(start("new").find(order.id())).contains(order);
  }

  @Test
  void backupOfAMovedFolderHasItsOwnTransactions() throws Exception {
    PeerNode first = start("place");
    Transaction old = submit(first, "of the old node");
    byte[] leftover = Files.readAllBytes(root.resolve("place/node.json"));
    first.close();
    Files.move(root.resolve("place"), root.resolve("moved"));
    Files.write(root.resolve("moved/node.json"), leftover);
    succeeds("moved", "backup", file("alone"));
    Transaction other = submit(start("place"), "of the new node");

    succeeds("moved", "backup", file("moved.tar.gz"));

    succeeds("restored", "restore", file("moved.tar.gz"));
    PeerNode restored = start("restored");
    assertThat(restored.find(old.id())).contains(old);
    assertThat(restored.find(other.id())).isEmpty();
  }

  @Test
  void queueFileElsewhereIsTrustedOnlyWhileItsNodeRuns() throws Exception {
    nodes.start(
        "live",
        changes -> {
          changes.address = AddressSettings.NOBODY;
          changes.queueFile = root.resolve("disk/ledger.db");
        });
    Files.createDirectory(root.resolve("snapshot"));
    Files.copy(root.resolve("live/node.json"), root.resolve("snapshot/node.json"));

    succeeds("live", "backup", file("first"));
    CommandRun refused = nodes.run("snapshot", "backup", file("second"));

    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("ledger.db", "--queue-file");
  }

  @Test
  void exportIsNotContinuedAfterTheNodeWasSetBack() throws Exception {
    PeerNode node = start("node");
    submit(node, "before the snapshot");
    node.close();
    copy("node", "snapshot");
    node = start("node");
    submit(node, "lost 1");
    submit(node, "lost 2");
    succeeds("node", "export", file("nightly"));
    succeeds("node", "export", "--through", "1", file("nightly"));
    submit(node, "lost 3");
    assertThat(succeeds("node", "export", file("nightly")).out()).contains("1 of them new");
    node.close();
    byte[] before = Files.readAllBytes(root.resolve("nightly"));

    PeerNode setBack = start("snapshot");
    CommandRun behind = nodes.run("snapshot", "export", file("nightly"));
    for (int i = 0; i < 5; i++) {
      submit(setBack, "new " + i);
    }
    CommandRun overtaken = nodes.run("snapshot", "export", file("nightly"));

    for (CommandRun refused : new CommandRun[] {behind, overtaken}) {
      assertThat(refused.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
      assertThat(refused.err()).contains("set back", "write to another file");
    }
    assertThat(root.resolve("nightly")).hasBinaryContent(before);
  }

  @Test
  void bundleIsNotContinuedAfterTheNodeWasSetBack() throws Exception {
    submit(start("island"), "known to the island");
    succeeds("island", "sketch", file("sketch"));
    String[] bundle = {"bundle", "--for", file("sketch"), file("bundle")};
    PeerNode node = start("node");
    submit(node, "before the snapshot");
    node.close();
    copy("node", "snapshot");
    node = start("node");
    submit(node, "lost 1");
    succeeds("node", bundle);
    submit(node, "lost 2");
    submit(node, "known to the island");
    assertThat(succeeds("node", bundle).out()).contains("3 transactions (1 of them new)");
    node.close();
    byte[] before = Files.readAllBytes(root.resolve("bundle"));

    PeerNode setBack = start("snapshot");
    for (int i = 0; i < 5; i++) {
      submit(setBack, "new " + i);
    }
    CommandRun refused = nodes.run("snapshot", bundle);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(refused.err()).contains("set back", "write to another file");
    assertThat(root.resolve("bundle")).hasBinaryContent(before);
  }
}
