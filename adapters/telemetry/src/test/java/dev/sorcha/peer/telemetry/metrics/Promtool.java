package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.support.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * Runs Prometheus' own checks. If {@code promtool} is missing, its tests are skipped with a
 * message.
 */
record Promtool(Path folder) {

  /** Returns promtool with this working directory. */
  static Promtool in(Path folder) {
    if (!Command.isInstalled("promtool")) {
      String missing = "promtool was not found (Debian: prometheus): leaving out its checks";
      System.out.println(missing);
      Assumptions.abort(missing);
    }
    return new Promtool(folder);
  }

  /** Runs promtool on files and returns its output. */
  String run(String... arguments) {
    return reads("", arguments);
  }

  /** Runs promtool on a text and returns its output. */
  String reads(String text, String... arguments) {
    Command promtool = Command.of("promtool", List.of(arguments)).in(folder).input(text);
    return promtool.timeout(Duration.ofSeconds(30)).run().output();
  }
}
