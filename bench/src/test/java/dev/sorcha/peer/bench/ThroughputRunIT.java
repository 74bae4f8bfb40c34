package dev.sorcha.peer.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.node.config.NodeSettings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the benchmark with a few transactions. */
@Timeout(120)
@Tag("system")
final class ThroughputRunIT {

  @Test
  void submitsAndConsumesEveryTransaction(@TempDir Path folder) throws Exception {
    NodeSettings settings =
        NodeSettings.defaults("bench", folder)
            .with(
                changes -> {
                  changes.listenHost = "127.0.0.1";
                  changes.anyPorts();
                });
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (PeerNode node = PeerNode.start(settings, StartupLog.SILENT)) {
      System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
      Throughput.main(new String[] {folder.toString(), "700", "100", "2"});
      assertThat(node.status().get().queue().waiting()).isEqualTo(1_400);
    } finally {
      System.setOut(console);
    }

    assertThat(printed.toString(StandardCharsets.UTF_8).lines())
        .hasSize(4)
        .allMatch(line -> line.contains(" 700 in "));
  }
}
