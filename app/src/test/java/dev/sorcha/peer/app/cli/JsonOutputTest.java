package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.command.CommandGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Every command that prints a result takes {@code -o json}. */
final class JsonOutputTest {
  /** These print a log, a manual or a script. The simulator parses its own arguments. */
  private static final Set<String> WITHOUT_RESULT =
      Set.of("run", "help", "manual", "completion", "simulate");

  @Test
  void everyCommandWithAResultOffersJson() {
    Map<String, CommandSpec> commands = new HashMap<>(CliNames.commands());
    commands.keySet().removeAll(WITHOUT_RESULT);
    commands.values().removeIf(command -> command.userObject() instanceof CommandGroup);

    assertThat(commands).hasSizeGreaterThan(60);
    assertThat(commands.keySet()).filteredOn(name -> !offersJson(commands.get(name))).isEmpty();
  }

  private static boolean offersJson(@Nullable CommandSpec command) {
    OptionSpec option = Objects.requireNonNull(command).findOption("-o");
    return option != null
        && option.longestName().equals("--output")
        && Stream.of(option.type().getEnumConstants())
            .anyMatch(format -> format.toString().equals("json"));
  }

  @ParameterizedTest
  @CsvSource({
    "hash, hash",
    "explain, code",
    "explain net.offline, fix",
    "explain peer_count, means",
    "config schema, properties",
    "version, schema"
  })
  void commandsWithoutANodePrintObjects(String command, String member) {
    CommandRun run = CommandRun.of((command + " -o json").split(" "));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out()).startsWith("{").contains('"' + member + '"');
  }
}
