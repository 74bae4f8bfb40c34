package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a demo whose servers refuse a transport without the knowledge of their clients. */
@Tag("system")
final class BlockedDemoIT {

  private static final Duration SOON = Duration.ofMinutes(2);

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @CsvSource({"grpc-stream,unary", "grpc,rest"})
  void everyTransactionArrivesOverTheFallback(String blocked, String used) throws Exception {
    Path kept = folder.resolve("nodes");
    Path said = folder.resolve("said");
    Process demo =
        Command.smallJvm("-cp", Command.CLASS_PATH)
            // Names are looked up nowhere else.
            .arguments("-Djdk.net.hosts.file=/dev/null")
            .arguments("dev.sorcha.peer.app.Main", "demo", "--nodes", "7", "--for", "5")
            .arguments("--rate", "20", "--block", blocked, "--keep", kept, "--output", "json")
            // The proxy of an office, with a name that a URI does not allow.
            .with("HTTPS_PROXY", "http://office_proxy:3128")
            .start(said);
    try {
      String first = kept.resolve("alder").toString();
      await()
          .atMost(SOON)
          .failFast("the demo has ended", () -> !demo.isAlive())
          .until(() ->
              CommandRun.of("peers", "--output", "json", "--data-dir", first)
                  .out()
                  .contains("\"path\":\"" + used + "\""));
      assertThat(demo.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } finally {
      demo.destroyForcibly();
    }
    List<String> lines = Files.readAllLines(said);
    assertThat(demo.exitValue()).as(String.join("\n", lines)).isZero();
    assertThat(lines.getLast())
        .contains("\"lost\":0,\"duplicateDeliveries\":0")
        .containsPattern("\"rungs\":\\{[^}]*\"" + used + "\":[1-9]");
  }
}
