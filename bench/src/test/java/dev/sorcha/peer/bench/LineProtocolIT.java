package dev.sorcha.peer.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The conversation with the harness, with real nodes at this end. */
@Tag("system")
final class LineProtocolIT {

  @TempDir private Path folder;

  @Test
  void answersStartLoadAndStat() throws Exception {
    Path times = folder.resolve("times.csv");

    List<String> answers =
        answers(
            "LOAD id=0 rate=50 size=1024 seconds=1",
            "START nodes=3 limit=60",
            "LOAD id=1 rate=50 size=1024 seconds=0.4 drain=20 seed=1 out=" + times,
            "LOAD id=2 rate=1 size=1200000 seconds=1 drain=20",
            "STAT",
            "JUMP",
            "QUIT",
            "STAT");

    assertThat(answers).hasSize(9);
    assertThat(answers.get(0)).startsWith("@ ERROR").contains("START comes first");
    assertThat(answers.get(1)).startsWith("@ READY nodes=3 boot_ms=").contains(" known=3 about=");
    assertThat(answers.get(2))
        .startsWith("@ LOADED id=1 sent=20 failed=0 want=40 delivered=40 duplicates=0");
    assertThat(answers.get(3)).isEqualTo("@ WROTE id=1");
    assertThat(answers.get(4)).contains("id=2 sent=1 failed=0 want=2 delivered=2 duplicates=0");
    assertThat(answers.get(6)).startsWith("@ STAT heap_mb=").endsWith(" known=3");
    assertThat(answers.get(7)).isEqualTo("@ ERROR unknown command JUMP");
    assertThat(answers.get(8)).isEqualTo("@ BYE");
    assertThat(Files.readAllLines(times))
        .hasSize(21)
        .first()
        .isEqualTo("seq,origin,size,late_us,received,t50_us,t90_us,t100_us");
    assertThat(Files.readAllLines(times).subList(1, 21))
        .allSatisfy(line -> assertThat(line).matches("\\d+,[012],1024,\\d+,2,\\d+,\\d+,\\d+"));
  }

  private List<String> answers(String... lines) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (LineProtocol protocol =
        new LineProtocol(
            folder.resolve("nodes"), new PrintStream(out, true, StandardCharsets.UTF_8))) {
      protocol.run(new BufferedReader(new StringReader(String.join("\n", lines))));
    }
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }
}
