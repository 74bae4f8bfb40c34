package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.ReleasedData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands keep the fields that they print into a pipe. In {@code piped.txt}, each command is
 * followed by lines that it must print in this order. It may add lines, and fields at the end of a
 * line. The width of a column does not count, and a word in braces stands for a value that varies.
 */
@Tag("system")
final class ReleasedOutputIT {

  private static final String AMOUNT = "[\\d.]+ \\w+";
  private static final Map<String, String> PLACEHOLDERS =
      Map.of(
          "{field}",
          "[^ ,]+",
          "{hash}",
          "[0-9a-f]{64}",
          "{amount}",
          "(-|" + AMOUNT + ")",
          "{when}",
          "(now|" + AMOUNT + " ago|in " + AMOUNT + ")");

  @Test
  void commandsPrintTheFieldsOfC70fece(@TempDir Path root) throws Exception {
    Path folder = ReleasedData.unpack("c70fece", "stopped", root);
    ReleasedData.forgetPeers(folder);
    try (Nodes nodes = new Nodes(root)) {
      nodes.startConfined(nodes.settings("stopped").with(it -> it.localListeners = true));

      assertPrinted("c70fece/piped.txt", folder);
    }
  }

  @Test
  void commandsPrintTheFieldsOfC589218(@TempDir Path root) throws Exception {
    Path folder = ReleasedData.unpack("c589218", "killed", root);
    ReleasedData.forgetPeers(folder);
    try (Nodes nodes = new Nodes(root)) {
      nodes.startConfined(
          new RecordedReport("c589218", "state.txt").settings(nodes.settings("killed")));

      assertPrinted("c589218/piped.txt", folder);
    }
  }

  @Test
  void commandsPrintTheFieldsOfC589218InAnOpenNetwork(@TempDir Path root) throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      nodes.start(
          nodes.settings("alder", nodes.start("birch")).with(it -> it.localListeners = true));

      assertPrinted("c589218/piped-open.txt", root.resolve("alder"));
    }
  }

  private static void assertPrinted(String file, Path folder) throws IOException {
    for (String block : Checkout.read("tests/data/" + file).split("\n\n", -1)) {
      List<String> lines = block.lines().toList();
      String[] command = lines.getFirst().substring("$ ".length()).split(" ", -1);
      // Some columns are empty until the node has made its first summary.
      await(lines.getFirst())
          .atMost(Nodes.SOON)
          .pollDelay(Duration.ZERO)
          .untilAsserted(() -> {
            String output = ReleasedPrivateData.run(folder, command);
            assertThat(missing(lines.subList(1, lines.size()), output))
                .as("missing in:%n%.4000s", output)
                .isEmpty();
          });
    }
  }

  @Test
  void insertedFieldIsNoticedButAnAppendedOneIsAllowed() {
    List<String> released = List.of("{field} 7 stuck");

    assertThat(missing(released, "NAME\nbooks   7  stuck  new")).isEmpty();
    assertThat(missing(released, "books  7 msg  stuck")).isEqualTo(released);
    assertThat(missing(released, "new  books  7  stuck")).isEqualTo(released);
  }

  /** Returns the released lines from the first one that the output lacks. */
  private static List<String> missing(List<String> released, String output) {
    int found = 0;
    for (String line : output.lines().toList()) {
      if (found < released.size()
          && line.strip().replaceAll(" +", " ").matches(patternOf(released.get(found)))) {
        found++;
      }
    }
    return released.subList(found, released.size());
  }

  private static String patternOf(String line) {
    return Stream.of(line.splitWithDelimiters("\\{\\w+}", -1))
        .map(part -> PLACEHOLDERS.getOrDefault(part, Pattern.quote(part)))
        .collect(Collectors.joining("", "", "([ ,].*)?"));
  }
}
