package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.support.Command;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a failed start gives its reason in one sentence and does not affect running nodes. */
@Tag("system")
class StartIT {

  @TempDir Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  @Test
  void aSecondProcessOnTheSameDataFolderIsRefused() throws Exception {
    PeerNode first = nodes.start("alder");
    try (NodeProcess second = NodeProcess.run(root.resolve("alder"), "--port", "0")) {
      assertThat(second.exitCode()).isEqualTo(75);
      assertThat(second.output())
          .contains("FAIL")
          .contains(root.resolve("alder").toString())
          .contains(Long.toString(ProcessHandle.current().pid()));
    }
    assertThat(Nodes.submit(first, Nodes.transaction(10, 1))).isInstanceOf(Report.Accepted.class);
  }

  @Test
  void aFullDiskIsATemporaryFailureWithItsRemedy() throws Exception {
    Path full = Path.of("/dev/full");
    assumeThat(full).exists();
    nodes.start("elm").close();
    Files.createSymbolicLink(root.resolve("elm/node.json.new"), full);

    assertThatThrownBy(() -> nodes.start("elm"))
        .isInstanceOfSatisfying(
            StartException.class, failed -> assertThat(failed.exitCode()).isEqualTo(75))
        .hasMessageContaining(root.resolve("elm").toString())
        .hasMessageContaining("free some space");
  }

  @Test
  void aPortInUseIsRefusedByItsNumber() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        NodeProcess node =
            NodeProcess.run(
                root.resolve("birch"), "--port", Integer.toString(taken.getLocalPort()))) {
      assertThat(node.exitCode()).isEqualTo(75);
      assertThat(node.output())
          .contains("FAIL")
          .contains("127.0.0.1:" + taken.getLocalPort())
          .contains("--port");
    }
  }

  @Test
  void anApiPortInUseIsRefusedToo() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        NodeProcess node =
            NodeProcess.run(
                root.resolve("cedar"),
                "--port",
                "0",
                "--api-port",
                Integer.toString(taken.getLocalPort()))) {
      assertThat(node.exitCode()).isEqualTo(75);
      assertThat(node.output())
          .contains(Integer.toString(taken.getLocalPort()))
          .contains("--api-port");
    }
  }

  @Test
  void readOnlyDataFolderIsRefusedByName() throws Exception {
    Path file = Files.writeString(root.resolve("file"), "not a folder");
    assertThatThrownBy(() -> nodes.start("file"))
        .isInstanceOfSatisfying(
            StartException.class, failed -> assertThat(failed.exitCode()).isEqualTo(75))
        .hasMessageContaining(file.toString())
        .hasMessageContaining("not a folder");
    assertThat(Files.readString(file)).isEqualTo("not a folder");
  }

  @Test
  void aKeyThatOthersMayReadIsRefused() throws Exception {
    nodes.start("dogwood").close();
    Path key = root.resolve("dogwood").resolve("node.key");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertThatThrownBy(() -> nodes.start("dogwood"))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("mode 0600");
  }

  @Test
  void aRunningNodeStopsOnASignalWithExitCodeZero() throws Exception {
    try (NodeProcess node = NodeProcess.run(root.resolve("elm"), "--port", "0")) {
      assertThat(node.isReady()).as(node.output()).isTrue();
      assertThat(node.submit(new byte[] {1, 2, 3})).isEqualTo(202);
      assertThat(node.submit(new byte[(10 << 20) + 1])).isEqualTo(413);
      assertThat(node.stop()).isZero();
    }
    assertThat(root.resolve("elm").resolve("node.json")).doesNotExist();
  }

  @Test
  void dashboardLineNamesTheFolder() throws Exception {
    Path gum = root.resolve("gum");
    try (NodeProcess node = NodeProcess.runUntil("dashboard", StartUpCache.program(), gum)) {
      assertThat(node.output())
          .contains("(sign in with 'sorcha-peer dashboard --data-dir " + gum + "')");
    }
  }

  @Test
  void sigtermDuringTheStartEndsWithZero() throws Exception {
    try (NodeProcess node =
        NodeProcess.runUntil("config", StartUpCache.program(), root.resolve("fir"))) {
      assertThat(node.isReady()).isFalse();
      assertThat(node.stop()).isZero();
    }
    assertThat(root.resolve("fir").resolve("node.json")).doesNotExist();
  }

  /** The data folder is a file, so that the start ends after the warning. */
  @Test
  void folderOfAnotherUserIsReportedFirst() throws Exception {
    Path place = Files.createFile(root.resolve("ivy"));
    try (NodeProcess node =
        NodeProcess.run(NodeProcess.Program.PLAIN.with("-Duser.name=visitor"), place)) {
      assertThat(node.exitCode()).isEqualTo(75);
      assertThat(node.output())
          .containsOnlyOnce(place + " belongs to ")
          .contains(" and you are visitor: ");
    }
  }

  /** The line about other programs' sections is longer than a pipe, which nobody reads here. */
  @Test
  void startDoesNotWaitForAStoppedReader() throws Exception {
    StringBuilder sections = new StringBuilder("peer-service: {}\n");
    for (int i = 0; i < 10_000; i++) {
      sections.append("section-of-another-program-").append(i).append(": 1\n");
    }
    Path file = Files.writeString(root.resolve("peer.yaml"), sections);
    Path place = Files.createFile(root.resolve("juniper"));
    Process node =
        Command.of(Command.JAVA, "-XX:TieredStopAtLevel=1", "-cp", Command.CLASS_PATH)
            .arguments("dev.sorcha.peer.app.Main", "run", "--config", file, "--data-dir", place)
            .arguments("--listen-address", "127.0.0.1")
            .separateErrors()
            .start();
    try {
      assertThat(node.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(node.exitValue()).isEqualTo(75);
    } finally {
      node.destroyForcibly();
    }
  }

  @Test
  void unknownLogLevelIsRefused() throws Exception {
    try (NodeProcess node =
        NodeProcess.run(
            NodeProcess.Program.PLAIN.with("-DSORCHA_PEER_LOG=loud"), root.resolve("hazel"))) {
      assertThat(node.exitCode()).isEqualTo(78);
      assertThat(node.output()).contains("FAIL  SORCHA_PEER_LOG: 'loud' (expected: off, error,");
    }
  }
}
