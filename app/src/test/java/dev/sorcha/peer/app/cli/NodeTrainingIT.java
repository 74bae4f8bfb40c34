package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.node.enrollment.Networks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A build goes on if the training load fails, so only this test notices that. */
@Tag("system")
final class NodeTrainingIT {

  @TempDir Path root;

  @Test
  void peersJoinAndEveryKindOfSubmissionIsAccepted() throws Exception {
    Path folder = root.resolve("node");
    Networks.create(folder, "training", "node", List.of(), false, "", Duration.ofDays(90));
    NodeSettings settings =
        NodeSettings.defaults("node", folder)
            .with(changes -> {
              changes.listenHost = "127.0.0.1";
              changes.anyPorts();
            });

    try (PeerNode _ = PeerNode.start(settings, StartupLog.SILENT)) {
      Map<String, Long> counts = NodeTraining.train(folder, Duration.ofSeconds(1));

      assertThat(
              List.of(
                  "published alone",
                  "verified alone",
                  "handled alone",
                  "batched",
                  "streamed",
                  "called",
                  "posted",
                  "relayed",
                  "published",
                  "verified",
                  "handled"))
          .allSatisfy(kind -> assertThat(counts.get(kind)).as(kind).isPositive());
    }
  }
}
