package dev.sorcha.peer.sim;

import dev.sorcha.peer.sim.scenario.Scenario;
import dev.sorcha.peer.sim.scenario.Simulation;
import dev.sorcha.peer.sim.world.Sabotage;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code sorcha-peer simulate}: spreads transactions in a network. {@link ScriptCommand} makes its
 * subcommands.
 *
 * <p>Exit code 0: every transaction reached every node and no promise was broken. 1: otherwise. 2:
 * the command line is wrong.
 */
@Command(
    name = "simulate",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Simulates a network of real nodes in one thread and in virtual time. Without a command,",
      "transactions spread; the commands below test how nodes find and keep each other."
    },
    footer = {
      "",
      "The same options give the same run and the same digest.",
      "Exit code: 0 everything delivered and no promise broken, 1 otherwise, 2 wrong usage."
    })
final class SimulateCommand implements Callable<Integer> {

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Nodes in the network (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--transactions",
      paramLabel = "N",
      defaultValue = "20",
      description = "Transactions to submit, one each half second (${DEFAULT-VALUE}).")
  private int transactions;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      defaultValue = "1024",
      description = "Size of each transaction (${DEFAULT-VALUE}).")
  private int size;

  @Option(
      names = "--loss",
      paramLabel = "PERCENT",
      defaultValue = "0",
      description = "Lost packets, which are sent again later (${DEFAULT-VALUE}).")
  private double loss;

  @Option(
      names = "--crashes",
      paramLabel = "N",
      defaultValue = "0",
      description = "Nodes that crash and restart during the run (${DEFAULT-VALUE}).")
  private int crashes;

  @Option(
      names = "--partition",
      paramLabel = "DURATION",
      defaultValue = "0s",
      converter = DurationText.class,
      description = "Length of a partition between two halves, such as 30s (none).")
  private Duration partition = Duration.ZERO;

  @Option(
      names = "--settling",
      paramLabel = "DURATION",
      defaultValue = "30s",
      converter = DurationText.class,
      description = "From the last start to the first transaction (${DEFAULT-VALUE}).")
  private Duration settling = Scenario.SETTLING;

  @Option(
      names = "--silent",
      paramLabel = "N",
      defaultValue = "0",
      description = "Hostile nodes that announce and never serve (${DEFAULT-VALUE}).")
  private int silent;

  @Option(
      names = "--forgers",
      paramLabel = "N",
      defaultValue = "0",
      description = "Hostile nodes that announce and serve wrong bytes (${DEFAULT-VALUE}).")
  private int forgers;

  @Mixin private SimulationOptions run = new SimulationOptions();

  /** The command line for this command. */
  static CommandLine commandLine() {
    CommandLine simulate = new CommandLine(new SimulateCommand());
    ScriptCommand.all().forEach(simulate::addSubcommand);
    simulate.addSubcommand(new CommandLine(new AllCommand()));
    return simulate.setCaseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() {
    return run.run(() -> {
      Scenario scenario = scenario();
      return progress -> new Simulation(scenario, Sabotage.NONE, progress).run();
    });
  }

  private Scenario scenario() {
    return new Scenario(
        nodes, run.seed(), transactions, size, loss, crashes, partition, silent, forgers, settling);
  }
}
