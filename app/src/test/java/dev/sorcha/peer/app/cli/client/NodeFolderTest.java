package dev.sorcha.peer.app.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.net.httpserver.HttpServer;
import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.app.cli.FakeNode;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each reason for a missing node has its own message. */
final class NodeFolderTest {

  @TempDir private Path folder = Path.of("");

  @Test
  void missingFolderIsNamed() {
    CommandRun run = status(folder.resolve("nowhere"));

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err())
        .contains("there is no folder " + folder.resolve("nowhere"))
        .contains("'sorcha-peer run --data-dir " + folder.resolve("nowhere") + "'");
  }

  @Test
  void folderOfAStoppedNodeSaysHowToStartIt() {
    assertThat(status(folder).err())
        .contains(
            "no node runs in "
                + folder
                + ": start one with 'sorcha-peer run --data-dir "
                + folder
                + "', and add its --config");
  }

  @Test
  @Tag("system")
  void anotherProgramOnThePortGetsNoToken() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    HttpServer stranger =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    stranger.createContext(
        "/",
        exchange -> {
          asked.incrementAndGet();
          FakeNode.problem(exchange, 401, "UNAUTHORIZED");
        });
    stranger.start();
    try {
      Files.writeString(folder.resolve("api.token"), "s3cret\n");
      // The number of this running process with the start time of another one.
      write(ProcessHandle.current().pid(), "1", stranger.getAddress().getPort());

      CommandRun run = status(folder);

      assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(run.err()).contains("was killed or crashed (process", "'sorcha-peer run --data-");
      String[] probe = {"health", "--probe", "--data-dir", folder.toString()};
      assertThat(CommandRun.of(probe).out()).isEqualTo("unreachable\n");
      assertThat(asked).hasValue(0);
    } finally {
      stranger.stop(0);
    }
  }

  @Test
  @Tag("system")
  void commandWithoutANodeListsThoseOfThisMachineExceptTrainingNodes() throws IOException {
    Path other = folder.resolve("other");
    assumeThat(Path.of("/proc/self/fd")).exists();

    try (FileChannel _ = pretendToRun("alder", other);
        FileChannel _ = pretendToRun("trainee", folder.resolve("caches.new/node"))) {
      assertThat(status(folder).err())
          .contains("Nodes running on this machine:")
          .containsPattern("alder +--data-dir " + other)
          .doesNotContain("trainee");
    }
  }

  private static FileChannel pretendToRun(String name, Path data) throws IOException {
    Files.writeString(
        Files.createDirectories(data).resolve("node.json"),
        "{\"pid\":%d,\"name\":\"%s\"}".formatted(ProcessHandle.current().pid(), name));
    return FileChannel.open(
        data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  @Test
  void nodeWithoutAnApiIsNamed() throws IOException {
    Files.writeString(folder.resolve("node.json"), "{}");

    assertThat(status(folder).err()).contains("the node in " + folder + " has no API");
  }

  @Test
  void oversizedTokenFileIsRefused() throws Exception {
    Path file = Files.writeString(folder.resolve("api.token"), "x".repeat(100_000));

    assertThatThrownBy(() -> new NodeFolder(folder).token(file))
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining("no token in it");
  }

  @Test
  void unreadableTokenIsNamedWithItsPurpose() {
    Path file = folder.resolve("api.token");

    assertThatThrownBy(() -> new NodeFolder(folder).token(file))
        .isInstanceOf(CommandFailed.class)
        .hasMessageContaining(file + ": cannot be read; it holds the token of the node's API");
  }

  @Test
  @Tag("system")
  void folderOfAnotherUserIsNamedWithItsOwner() throws IOException {
    assumeThat(System.getProperty("user.name")).isEqualTo("root");
    Files.setOwner(
        folder,
        folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));

    FolderOwner other = FolderOwner.other(folder).orElseThrow();

    assertThat(other.refusal())
        .isEqualTo(
            folder + " belongs to nobody, and you are root: 'sudo -u nobody sorcha-peer status'");
    assertThat(other.warning()).contains("nobody cannot start the node after this run");
  }

  /** Containers run programs under user IDs without a name. */
  @Test
  void folderIsNotForeignToAUserWithoutAName() {
    String name = System.getProperty("user.name");
    System.setProperty("user.name", "?");
    try {
      assertThat(FolderOwner.other(folder)).isEmpty();
    } finally {
      System.setProperty("user.name", name);
    }
  }

  @Test
  void tokenWithAByteOrderMarkIsRead() throws Exception {
    Path file = Files.writeString(folder.resolve("api.token"), "\ufeffs3cret\r\n");

    assertThat(new NodeFolder(folder).token(file)).isEqualTo("s3cret");
  }

  @Test
  void fileInPlaceOfTheFolderIsNamed() throws IOException {
    CommandRun run = status(Files.createFile(folder.resolve("backup.tar")));

    assertThat(run.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(run.err()).contains("backup.tar is a file").doesNotContain("Exception");
  }

  private void write(long pid, String start, int port) throws IOException {
    Path space = Path.of("/proc/self/ns/pid");
    assumeThat(space).exists();
    Files.writeString(
        folder.resolve("node.json"),
        "{\"pid\":%d,\"pidStart\":\"%s\",\"pidSpace\":\"%s\",\"api\":\"http://127.0.0.1:%d\"}"
            .formatted(pid, start, Files.readSymbolicLink(space), port));
  }

  private static CommandRun status(Path folder) {
    return CommandRun.of("status", "--data-dir", folder.toString());
  }
}
