package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.released.Program.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shortest test of the packaged program: both promises, across a kill of the origin. */
final class LaunchedNetworkIT {

  private final NodeApi api = new NodeApi();

  @TempDir Path folder;

  @Test
  void submissionSurvivesAKillAndReachesAnApplicationOnAnotherNode() throws Exception {
    try (Program program = Program.shortLived(folder)) {
      Node hub = program.startNode("hub", "");
      Node alone = program.startNode("branch", "").awaitReady(1);
      Files.writeString(folder.resolve("order"), "order 1");
      program.output("submit order --data-dir branch");

      alone.run().process().destroyForcibly().onExit().join();
      String bootstrap = "--bootstrap " + hub.awaitReady(1).fact("peer");
      Node branch = program.startNode("branch", bootstrap).awaitReady(1);

      assertThat(program.output("watch --after 0 --count 1 --raw --timeout 60s --data-dir hub"))
          .isEqualTo("order 1");
      api.post(hub, "/transactions", "receipt 1");
      api.awaitBytes(branch, "receipt 1".getBytes(UTF_8));
    }
  }
}
