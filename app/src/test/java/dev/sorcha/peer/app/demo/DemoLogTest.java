package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of a demo that draws its screen. */
final class DemoLogTest {

  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();

  private void draw(Path folder, Runnable work) {
    PrintStream before = System.err;
    System.setErr(new PrintStream(shown, true, StandardCharsets.UTF_8));
    try {
      try (DemoLog log = DemoLog.in(folder)) {
        assertThat(log).isNotNull();
        work.run();
      }
    } finally {
      System.setErr(before);
    }
  }

  @Test
  void writesLogIntoAFileNamedAtTheEnd(@TempDir Path folder) throws Exception {
    draw(folder, () -> System.err.println("Stream Error"));

    try (Stream<Path> files = Files.list(folder)) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      assertThat(all.getFirst()).hasContent("Stream Error");
      assertThat(shown.toString(StandardCharsets.UTF_8))
          .isEqualToIgnoringNewLines("the log of the demo is in " + all.getFirst());
    }
  }

  @Test
  void defaultLevelIsNoChoice() {
    assertThat(DemoCommand.isLevelChosen(null, "info")).isFalse();
    assertThat(DemoCommand.isLevelChosen("", "info")).isFalse();
    assertThat(DemoCommand.isLevelChosen("info", "info")).isTrue();
    assertThat(DemoCommand.isLevelChosen(null, "debug")).isTrue();
  }

  @Test
  void aDemoWithoutLogLinesLeavesNoFile(@TempDir Path folder) {
    draw(folder, () -> {});

    assertThat(folder).isEmptyDirectory();
    assertThat(shown.size()).isZero();
  }
}
