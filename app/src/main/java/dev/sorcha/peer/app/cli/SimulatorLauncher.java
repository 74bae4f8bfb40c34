package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs the simulator with its own arguments.
 *
 * <p>The node does not depend on the simulator and can ship without it. A tool provider finds it at
 * run time, as with the JDK's own tools.
 */
@Command(
    name = "simulate",
    description = "Simulate a network of thousands of nodes in one thread.",
    footerHeading = "%nExample%n",
    footer = "  sorcha-peer simulate --nodes 1000 --seed 7")
final class SimulatorLauncher extends Subcommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "OPTION",
      description = "See 'sorcha-peer simulate --help'.")
  private List<String> arguments = new ArrayList<>();

  /** Passes all options on, including {@code --help}, because the simulator has its own parser. */
  @Override
  protected void configure(CommandLine parser) {
    parser.setUnmatchedOptionsArePositionalParams(true);
  }

  @Override
  protected int run() throws CommandFailed {
    Optional<ToolProvider> simulator = ToolProvider.findFirst("simulate");
    if (simulator.isEmpty()) {
      throw new CommandFailed(
          ExitCode.FAILED,
          "the simulator is not on the class path: start ./sorcha-peer from a checkout, which"
              + " builds it");
    }
    return simulator.get().run(console().out(), console().err(), arguments.toArray(String[]::new));
  }
}
