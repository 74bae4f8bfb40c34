package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.sim.SimulateTool;
import dev.sorcha.peer.support.Checkout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Commands and options in the code of all pages are those of the program. */
@Tag("system")
final class PageCommandsTest {

  /** In quotes, or to the end. The name is also that of a user, and stands in a message. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "'sorcha-peer ([a-z][^']*)'|(?<!'|newer )sorcha-peer (?!sorcha-peer)([a-z].*)");

  private static final Pattern WORD =
      Pattern.compile("\"[^\"]*\"|'[^']*'|\\$\\([^)]*\\)|[^\\s\"']+");
  private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9.-]*");

  /** The shell's, and what stands for more of the same. */
  private static final Set<String> ENDS =
      Set.of("|", ">", ">>", "<", "&", "&&", ";", "…", "OPTIONS", "\"${@:2}\"");

  /** Examples for values that have a form. */
  private static final Map<String, String> EXAMPLES =
      Map.of("TIME", "5m", "SECONDS", "5", "N", "5", "SCENARIO", "halves");

  /** Of programs that are not this project's. */
  private static final Set<String> FOREIGN = Set.of("--http1.1", "--enable-native-access");

  /** Commands, each after the page that has it. */
  static Set<String> commands() throws IOException {
    Set<String> commands = new TreeSet<>();
    for (String page : Pages.all()) {
      for (String code : code(Pages.read(page))) {
        Matcher found = COMMAND.matcher(code);
        for (int from = 0; found.find(from); from = found.start() + 1) {
          String command = found.group(1) == null ? found.group(2) : found.group(1);
          commands.add(
              page
                  + ": "
                  + words(command).stream()
                      .map(word -> word.matches(".*[ \"].*") ? "'" + word + "'" : word)
                      .collect(Collectors.joining(" ")));
        }
      }
    }
    return commands;
  }

  @Test
  void pagesHaveCommands() throws IOException {
    assertThat(commands())
        .contains("docs/runbook.md: peers refresh", "docs/operate/everyday.md: drain --timeout 2m");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void commandParses(String found) {
    List<String> words = words(found.substring(found.indexOf(' ') + 1));
    if (words.getFirst().equals("simulate")) {
      // The simulator reads its own options, and does nothing more when it is asked for help.
      if (!words.contains("--help")) {
        words.add("--help");
      }
      String[] options = words.subList(1, words.size()).toArray(String[]::new);
      StringWriter said = new StringWriter();
      PrintWriter out = new PrintWriter(said);
      assertThat(new SimulateTool().run(out, out, options)).as("%s", said).isEqualTo(ExitCode.OK);
      return;
    }
    String wrong = "";
    try {
      program().parseArgs(words.toArray(String[]::new));
    } catch (ParameterException refused) {
      wrong = String.valueOf(refused.getMessage());
    }
    assertThat(wrong).isEmpty();
  }

  /** Options that a page names without their command, as in {@code --quiet}. */
  static Set<String> options() throws IOException {
    Set<String> options = new TreeSet<>();
    for (String page : Pages.all()) {
      for (String code : Pages.code(Pages.withoutBlocks(Pages.read(page)))) {
        if (code.startsWith("--")) {
          OPTION.matcher(code).results().forEach(it -> options.add(page + ": " + it.group()));
        }
      }
    }
    return options;
  }

  @ParameterizedTest
  @MethodSource("options")
  void optionExists(String found) throws IOException {
    String option = found.substring(found.indexOf(' ') + 1);
    Set<String> known = new TreeSet<>(FOREIGN);
    addOptions(program(), known);
    if (!known.contains(option)) {
      // Those of the simulator, of the bench and of scripts.
      assertThat(otherPrograms()).as(option).containsPattern(Pattern.quote(option) + "\\b");
    }
  }

  private static void addOptions(CommandLine command, Set<String> known) {
    command.getCommandSpec().options().forEach(option -> known.addAll(List.of(option.names())));
    command.getSubcommands().values().forEach(below -> addOptions(below, known));
  }

  private static String otherPrograms() throws IOException {
    StringBuilder all = new StringBuilder(Checkout.read("verify")).append(simulatorHelp());
    all.append(Checkout.read("build/package"));
    try (Stream<Path> files = Files.walk(Checkout.file("bench"))) {
      for (Path file :
          files
              .filter(path -> !path.toString().contains("target"))
              .filter(path -> path.toString().endsWith(".java"))
              .filter(Files::isRegularFile)
              .toList()) {
        all.append(Files.readString(file));
      }
    }
    return all.toString();
  }

  /** The help texts of the simulator and of all its commands. */
  private static String simulatorHelp() {
    StringWriter help = new StringWriter();
    PrintWriter out = new PrintWriter(help);
    SimulateTool simulator = new SimulateTool();
    simulator.run(out, out, "--help");
    Pattern.compile("(?m)^  ([a-z]+) ")
        .matcher(help.toString())
        .results()
        .map(command -> command.group(1))
        .forEach(command -> simulator.run(out, out, command, "--help"));
    return help.toString();
  }

  /** Lines of code blocks, joined where they are continued, and code in sentences. */
  private static List<String> code(String page) {
    List<String> code = new ArrayList<>(Pages.code(Pages.withoutBlocks(page)));
    String[] parts = page.split("(?m)^ *```.*$", -1);
    for (int i = 1; i < parts.length; i += 2) {
      code.addAll(parts[i].replaceAll("\\\\\n\\s*", "").lines().toList());
    }
    return code;
  }

  /** As a shell would pass them on, with examples in place of names for values. */
  private static List<String> words(String command) {
    List<String> words = new ArrayList<>();
    for (String word : WORD.matcher(command).results().map(MatchResult::group).toList()) {
      if (ENDS.contains(word) || word.startsWith("#")) {
        break;
      }
      String plain = word.startsWith("$(") ? "4fc51a" : word.replaceAll("^['\"]|['\")…]$", "");
      words.add(EXAMPLES.getOrDefault(plain, plain));
      if (word.endsWith(")") && !word.startsWith("$(")) {
        break;
      }
    }
    return words;
  }

  private static CommandLine program() {
    PrintStream nowhere =
        new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    return Cli.commandLine(
        new Console(new ByteArrayInputStream(new byte[0]), nowhere, nowhere, Map.of(), false));
  }
}
