package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.NodeServices;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the everyday commands with three nodes. */
@Tag("system")
final class ThreeNodesIT {

  @RegisterExtension static final TestNetwork network = TestNetwork.of(3).withApi();

  @Test
  void watchOnAnotherNodeShowsTheSubmittedBytes(@TempDir Path root) throws Exception {
    TestNode third = network.node(2);
    for (int size : new int[] {2_000, 900 << 10}) {
      Path file = Files.write(root.resolve("body" + size), RandomBytes.of(size, size));
      String before = Long.toString(NodeServices.of(third.peer()).reader().maxAssignedSequence());
      CompletableFuture<CommandRun> watching =
          CompletableFuture.supplyAsync(() ->
              CommandRun.of(
                  third, "watch", "--after", before, "--count", "1", "--raw", "--timeout", "60s"));
      CommandRun submitted = CommandRun.of(network.node(0), "submit", file.toString());
      assertThat(submitted.exitCode()).as(submitted.err()).isZero();
      CommandRun watched = watching.get(90, TimeUnit.SECONDS);
      assertThat(watched.exitCode()).as(watched.err()).isZero();
      assertThat(watched.written().toByteArray()).isEqualTo(Files.readAllBytes(file));
    }
  }

  @Test
  void statusAndPeersShowBothOthers() {
    for (TestNode node : network.nodes()) {
      assertThat(CommandRun.of(node, "status", "--output", "json").out())
          .containsPattern("\"peersReachable\"\\s*:\\s*2")
          .containsPattern("\"state\"\\s*:\\s*\"online\"");
      assertThat(CommandRun.of(node, "peers", "--output", "json").out())
          .containsPattern("(?s)(\"path\"\\s*:\\s*\"stream (in|out)\".*){2}");
      assertThat(CommandRun.of(node, "peers").lines()).hasSizeGreaterThan(2);
    }
  }
}
