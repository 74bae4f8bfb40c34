package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.support.Checkout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the commands, options and configuration keys recommended by findings exist. */
final class RemediesTest {

  private static final Pattern COMMAND = Pattern.compile("'sorcha-peer ([^']+)'");
  private static final Pattern OPTION = Pattern.compile("(?<=^|[ (])--[a-z-]+");

  /** Words with two or more capitals, with or without their section. */
  private static final Pattern KEY =
      Pattern.compile("\\b(?:[A-Z][A-Za-z]+\\.)?[A-Z][a-z]+(?:[A-Z][A-Za-z]*)+\\b");

  /** Values for placeholders. */
  private static final Map<String, String> EXAMPLES =
      Map.of("ID", "4fc51a".repeat(10) + "4fc5", "NAME", "orders");

  @ParameterizedTest
  @EnumSource
  @Tag("system")
  void recommendedCommandsParse(FindingCode code) {
    for (String command : found(COMMAND, text(code), 1)) {
      String[] words =
          List.of(command.split(" ")).stream()
              .map(word -> EXAMPLES.getOrDefault(word, word))
              .toArray(String[]::new);
      assertThatCode(() -> Cli.commandLine(console()).parseArgs(words))
          .as(code.word() + ": sorcha-peer " + command)
          .doesNotThrowAnyException();
    }
  }

  /** These commands check their arguments after parsing, and then look for the node. */
  @Test
  void recommendedDeadLetterCommandsAreComplete(@TempDir Path folder) {
    for (String command : found(COMMAND, text(FindingCode.DEAD_LETTERS), 1)) {
      String[] words = (command + " --data-dir " + folder).split(" ");
      assertThat(CommandRun.of(words).exitCode()).as(command).isEqualTo(ExitCode.UNREACHABLE);
    }
  }

  @ParameterizedTest
  @EnumSource
  void recommendedOptionsOfRunExist(FindingCode code) {
    String outsideOfCommands = COMMAND.matcher(text(code)).replaceAll("");
    String help = CommandRun.of("run", "--help").out();
    found(OPTION, outsideOfCommands, 0).forEach(option -> assertThat(help).contains(option));
  }

  @ParameterizedTest
  @EnumSource
  void recommendedConfigurationKeysExist(FindingCode code) throws IOException {
    String page = Files.readString(page());
    for (String key : found(KEY, text(code), 0)) {
      assertThat(page).as(code.word()).containsPattern("\\| `([A-Za-z]+\\.)?" + key + "` \\|");
    }
  }

  private static String text(FindingCode code) {
    return code.title() + "\n" + code.meaning() + "\n" + code.remedy();
  }

  private static List<String> found(Pattern pattern, String text, int group) {
    return pattern.matcher(text).results().map((MatchResult it) -> it.group(group)).toList();
  }

  private static Console console() {
    PrintStream nowhere =
        new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    return new Console(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, Map.of(), false);
  }

  /** Returns the page of all keys, which ConfigurationPageTest compares with the program. */
  private static Path page() {
    return Checkout.file("docs/reference/configuration.md");
  }
}
