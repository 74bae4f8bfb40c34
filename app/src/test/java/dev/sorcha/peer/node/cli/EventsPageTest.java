package dev.sorcha.peer.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of events in docs/reference/events.md has each event of the log. */
final class EventsPageTest {

  private static final Pattern LINE =
      Pattern.compile("\\b(?:line|debug|info|warn|error)\\([A-Z]+,[^\"]*\"([a-z]+(?:-[a-z]+)*)\"");

  static Set<String> codes() throws IOException {
    Set<String> codes = new TreeSet<>();
    Matcher found =
        LINE.matcher(
            Files.readString(
                Checkout.file(
                    "adapters/telemetry/src/main/java/dev/sorcha/peer/node/metrics/EventLines.java")));
    while (found.find()) {
      codes.add(found.group(1));
    }
    assertThat(codes).hasSizeGreaterThan(30);
    return codes;
  }

  @ParameterizedTest
  @MethodSource("codes")
  void eventHasItsRow(String code) throws IOException {
    assertThat(Files.readString(Checkout.file("docs/reference/events.md")))
        .containsPattern("(?m)^\\|.*`" + code + "`");
  }
}
