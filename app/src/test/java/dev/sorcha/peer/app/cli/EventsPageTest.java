package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of events in docs/reference/events.md has each event of the log, and no other. */
final class EventsPageTest {

  private static final Pattern LINE =
      Pattern.compile("\\b(?:line|debug|info|warn|error)\\([A-Z]+,[^\"]*\"([a-z]+(?:-[a-z]+)*)\"");

  /** A call that logs an event, or one of two. */
  private static final Pattern LOG_CALL =
      Pattern.compile(
          "(?:\\b(?:line|debug|info|warn|error)\\([A-Z]+,|\\.log\\((?!\\)\\)))[^\"]*\"([a-z-]+)\""
              + "(?:\\s*: \"([a-z-]+)\")?");

  /** An event that is only logged, with its first detail. */
  private static final Pattern LOG_LINE = Pattern.compile("\\.warn\\(\\s*\"([a-z-]+) \\w+=");

  static Set<String> codes() throws IOException {
    Set<String> codes = new TreeSet<>();
    Matcher found =
        LINE.matcher(
            Files.readString(
                Checkout.file(
                    "adapters/telemetry/src/main/java/dev/sorcha/peer/telemetry/metrics/EventLines.java")));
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

  /** Events have no registry, so their names are read from the calls that log them. */
  @Test
  @Tag("system")
  void programLogsEveryListedEvent() throws IOException {
    Set<String> logged = new HashSet<>();
    for (Path file : Checkout.programSources()) {
      String source = Files.readString(file);
      LOG_LINE.matcher(source).results().forEach(line -> logged.add(line.group(1)));
      for (Matcher call = LOG_CALL.matcher(source); call.find(); ) {
        logged.add(call.group(1));
        logged.add(call.group(2));
      }
    }
    List<String> cells = Pages.firstCells("docs/reference/events.md", "Events");

    assertThat(Pages.code(String.join("\n", cells))).isNotEmpty().isSubsetOf(logged);
  }
}
