package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.HealthJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOrJson;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints a node's problems with their remedies. */
@Command(
    name = "health",
    description = "Show a node's problems and their remedies.",
    footer = {
      "Exit status 0: healthy, degraded or connecting; 1: unhealthy; 3: no node answers.",
      "--probe prints the same word, and exits with 1 only if a restart helps, as /livez does.",
      "--nagios exits with 0: healthy; 1: degraded; 2: unhealthy; 3: no node answers.",
      "Run 'sorcha-peer explain CODE' for the meaning of a finding."
    })
public final class HealthCommand extends WatchableCommand {

  private static final String PATH = "/api/v1/health";
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final int NAGIOS_UNKNOWN = 3;

  private Instant now = Instant.now();

  /** At most one of these options may be given. */
  private static final class Format {
    @Option(
        names = {"-o", "--output"},
        paramLabel = "text|json",
        description = "Output format (default: text).")
    private @Nullable TextOrJson output;

    @Option(
        names = "--probe",
        description = "Print one word, for containers: healthy, degraded, ...")
    private boolean probe;

    @Option(names = "--nagios", description = "Print one line, and exit like a Nagios check.")
    private boolean nagios;
  }

  @ArgGroup private @Nullable Format form;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Wait until the node is healthy, 0..3600 (default: 0, check once).")
  private int wait;

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (wait < 0 || wait > 3_600) {
      throw new CommandFailed(ExitCode.USAGE, "--wait: " + wait + " (expected: 0..3600 seconds)");
    }
    Document<HealthJson.Answer> response;
    try {
      if (form != null && form.probe) {
        return probe();
      }
      response = poll();
    } catch (NodeUnreachable nobody) {
      if (form != null && form.nagios) {
        console().print("UNKNOWN - no node answers");
        return NAGIOS_UNKNOWN;
      }
      throw nobody;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return ExitCode.INTERRUPTED;
    }
    return report(response);
  }

  /**
   * Tells a supervisor whether a restart helps. The telemetry port answers without a token, even
   * while applications hold all connections of the API.
   */
  private int probe() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(wait).toNanos();
    while (true) {
      HealthProbe found = HealthProbe.of(node());
      if (found.isHealthy() || System.nanoTime() + POLL_INTERVAL.toNanos() >= deadline) {
        console().print(found.word());
        return found.alive() ? ExitCode.OK : ExitCode.FAILED;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private Document<HealthJson.Answer> poll()
      throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(wait).toNanos();
    while (true) {
      boolean last = System.nanoTime() + POLL_INTERVAL.toNanos() >= deadline;
      try (NodeClient client = node().connect()) {
        Document<HealthJson.Answer> response = client.get(PATH, HealthJson.Answer.class);
        now = client.now();
        if (last || verdict(response).equals("healthy")) {
          return response;
        }
      } catch (NodeUnreachable notYet) {
        if (last) {
          throw notYet;
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private int report(Document<HealthJson.Answer> response) {
    String verdict = verdict(response);
    int rank = rank(verdict);
    if (form != null && form.nagios) {
      console().print(nagiosWord(rank) + " - " + FindingRows.summary(response.value()));
      return rank;
    } else if (form != null && form.output == TextOrJson.JSON) {
      console().print(response);
    } else {
      List<List<String>> rows =
          hints()
              .in(
                  console().colour()
                      ? FindingRows.forTerminal(response.value(), now)
                      : FindingRows.of(response.value(), now));
      // Monitoring scripts expect each cause and each remedy on one line.
      (console().colour() ? Layout.labelled(rows) : Formats.table(rows)).forEach(console()::print);
    }
    return rank < 2 ? ExitCode.OK : ExitCode.FAILED;
  }

  private static String verdict(Document<HealthJson.Answer> response) {
    return FindingRows.text(response.value().verdict()).toLowerCase(Locale.ROOT);
  }

  private static int rank(String verdict) {
    return switch (verdict) {
      case "healthy" -> 0;
      // A node that has just started accepts submissions before it reaches a peer.
      case "degraded", "connecting" -> 1;
      default -> 2;
    };
  }

  private static String nagiosWord(int rank) {
    return switch (rank) {
      case 0 -> "OK";
      case 1 -> "WARNING";
      default -> "CRITICAL";
    };
  }
}
