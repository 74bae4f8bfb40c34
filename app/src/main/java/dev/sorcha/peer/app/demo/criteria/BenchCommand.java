package dev.sorcha.peer.app.demo.criteria;

import dev.sorcha.peer.app.demo.DemoCommand;
import dev.sorcha.peer.app.demo.DemoNetwork;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench}: measures the original services' success criteria on this machine. */
@Command(
    name = "bench",
    description = {
      "Check discovery, latency, traffic and memory on this machine.",
      "",
      "The targets are the success criteria SC-001 to SC-006 of Sorcha's first specification, and"
          + " each is reported as PASS or FAIL. Runs a network of real nodes in this process, on"
          + " loopback, with mutual TLS and separate data. Takes about a minute, and removes its"
          + " data at the end.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 all pass; 1 some fail; 2 wrong usage.",
      "",
      "Examples:",
      "  sorcha-peer bench",
      "  sorcha-peer bench --nodes 80 --rate 5 --output json"
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class BenchCommand implements Callable<Integer> {

  /** More than one, because single starts vary; five would take too long. A guess. */
  private static final int NEWCOMERS = 3;

  /** Peers in the table, as in SC-006. */
  private static final int PEERS = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "50",
      description =
          "Number of nodes before others join, 50 to 200 (${DEFAULT-VALUE}); SC-002 requires 50"
              + " peers. With 100, newcomers must also know all within 30 s.")
  private int nodes;

  @Option(
      names = "--transactions",
      paramLabel = "N",
      defaultValue = "60",
      description = "Number of transactions of 1 KiB (${DEFAULT-VALUE}).")
  private int transactions;

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "2",
      description =
          "Transactions per second, all nodes together (${DEFAULT-VALUE}). Every node flushes each"
              + " to the same disk, so two cores cannot carry 10 per second.")
  private double rate;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORM",
      defaultValue = "text",
      description = "text or json (${DEFAULT-VALUE}).")
  private DemoCommand.Output output = DemoCommand.Output.text;

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(nodes >= 50 && nodes <= 200, "--nodes", nodes, "50..200");
    require(
        transactions >= 1 && transactions <= 100_000, "--transactions", transactions, "1..100000");
    require(rate > 0 && rate <= 100_000, "--rate", rate, "over 0, up to 100000");
    DemoCommand.quieten();
    try {
      BenchReport report =
          new Bench(
                  new BenchSettings(nodes, NEWCOMERS, transactions, rate, PEERS),
                  System.err::println)
              .run();
      if (output == DemoCommand.Output.json) {
        System.out.println(report.json());
      } else {
        report.lines().forEach(System.out::println);
      }
      return report.pass() ? 0 : 1;
    } catch (StartException | StoreException problem) {
      System.err.println("FAIL  " + problem.getMessage());
      return 1;
    } catch (RuntimeException failure) {
      if (!DemoNetwork.isExiting()) {
        throw failure;
      }
      return 1;
    }
  }

  private void require(boolean holds, String option, Object value, String expected) {
    if (!holds) {
      throw new ParameterException(
          spec.commandLine(), option + ": " + value + " (expected: " + expected + ")");
    }
  }
}
