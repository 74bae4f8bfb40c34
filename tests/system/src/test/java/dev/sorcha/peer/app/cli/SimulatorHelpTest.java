package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help;

final class SimulatorHelpTest {

  @Test
  void everyHelpFitsEightyColumns() throws ReflectiveOperationException {
    CliNames.simulatorCommands()
        .forEach((name, command) ->
            assertThat(command.commandLine().getUsageMessage(Help.Ansi.OFF).lines())
                .as(name)
                .isNotEmpty()
                .allMatch(line -> line.length() <= 80));
  }
}
