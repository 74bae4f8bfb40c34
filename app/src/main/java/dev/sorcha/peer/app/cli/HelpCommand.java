package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the help of the program or of one command. */
@Command(name = "help", description = "Show the help of a command, or list all commands.")
final class HelpCommand extends Subcommand {
  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "A command, and perhaps its subcommand.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = {"-a", "--all"},
      description = "List all commands, not only the everyday ones.")
  private boolean all;

  @Override
  protected int run() {
    CommandLine root = Objects.requireNonNull(spec).root().commandLine();
    if (all) {
      root.getHelpSectionMap()
          .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandCatalog::completeList);
    }
    CommandLine command = root;
    for (String word : words) {
      command = command.getSubcommands().get(word);
      if (command == null) {
        throw new UsageException("unknown command '" + Cells.text(word) + "'");
      }
    }
    if (command.getCommand() instanceof SimulatorLauncher) {
      // The simulator has its own help.
      return Cli.run(console(), "simulate", "--help");
    }
    command.usage(root.getOut());
    return ExitCode.OK;
  }
}
