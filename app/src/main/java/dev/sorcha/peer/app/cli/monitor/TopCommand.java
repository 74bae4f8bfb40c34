package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.EventJson;
import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.TerminalSize;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Shows a node's activity and refreshes the screen. */
@Command(
    name = "top",
    description = "Show live activity: health, rates, latency, outbox and events.",
    footer = "Refreshes until ^C, or --count times. Rates are averages since the last refresh.")
public final class TopCommand extends NodeCommand {

  private static final int MAX_EVENTS = 12;

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      description = "Refresh interval, 1..3600 (default: 2).")
  private int interval = 2;

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Number of refreshes (default: 0, no limit).")
  private int count;

  @Mixin private TextOutput output = new TextOutput();

  /** Counters at one moment. */
  private record Sample(long nanos, double sent, double received, long sequence) {}

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    if (interval < 1 || interval > 3_600) {
      throw new CommandFailed(
          ExitCode.USAGE, "--interval: " + interval + " (expected: 1..3600 seconds)");
    }
    Optional<Sample> last = Optional.empty();
    for (int refresh = 1; ; refresh++) {
      try (NodeClient client = node().connect()) {
        last = Optional.of(refresh(client, last));
      }
      if (console().out().checkError() || refresh == count) {
        return ExitCode.OK;
      }
      Thread.sleep(interval * 1_000L);
    }
  }

  private Sample refresh(NodeClient client, Optional<Sample> last)
      throws NodeUnreachable, ApiProblem {
    Document<NodeJson.Status> document = client.status();
    NodeJson.Status status = document.value();
    // The metrics are a map under their published names, so they have no record.
    JsonNode metrics = client.get("/api/v1/metrics");
    EventJson.Page events =
        client
            .get(
                "/api/v1/events?limit=" + MAX_EVENTS + EventsCommand.routineFilter(console()),
                EventJson.Page.class)
            .value();
    Sample now =
        new Sample(
            System.nanoTime(),
            metrics.path("bandwidth_sent_bytes").asDouble(0),
            metrics.path("bandwidth_received_bytes").asDouble(0),
            status.lastSequence());
    if (output.isJson()) {
      console()
          .print(
              CliJson.line(
                  Map.of("schema", "top/v1", "status", document.json(), "metrics", metrics)));
      return now;
    }
    List<String> lines = new ArrayList<>();
    rows(status, metrics, now, last, client.now()).stream().map(hints()::in).forEach(lines::add);
    lines.add("");
    boolean showsNames = OptionalDetails.showsNames(client, console());
    List<String> eventLines = new ArrayList<>();
    events
        .events()
        .forEach(event -> eventLines.add(EventsCommand.line(event, console(), showsNames)));
    if (console().colour()) {
      TerminalSize size = TerminalSize.current();
      int room = Math.max(0, size.rows() - 1 - lines.size());
      lines.addAll(eventLines.subList(Math.max(0, eventLines.size() - room), eventLines.size()));
      lines = size.fit(lines);
      console().out().print("\u001b[H\u001b[2J");
    } else {
      lines.addAll(eventLines);
    }
    lines.forEach(console()::print);
    return now;
  }

  private static List<String> rows(
      NodeJson.Status status, JsonNode metrics, Sample now, Optional<Sample> last, Instant time) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            Cells.text(status.name()) + " " + Formats.shortId(Cells.text(status.id())),
            Cells.text(status.verdict()) + ": " + FindingRows.summary(status)));
    rows.add(
        List.of(
            "network",
            Cells.text(status.state())
                + ", "
                + status.peersReachable()
                + " of "
                + status.peersKnown()
                + " peers reachable"
                + gone(status)));
    rows.add(List.of("submitted", SubmissionSummary.sentence(status, time)));
    rows.add(
        List.of(
            "delivered",
            now.sequence()
                + rate(last, sample -> (double) now.sequence() - sample.sequence(), now, "/s", 1)));
    rows.add(
        List.of(
            "traffic",
            "out"
                + rate(last, sample -> now.sent() - sample.sent(), now, " KB/s", 1_000)
                + ", in"
                + rate(last, sample -> now.received() - sample.received(), now, " KB/s", 1_000)));
    rows.add(
        List.of(
            "outbox",
            Formats.outbox(status.outbox(), status.outboxCopied(), status.outboxCapacity())
                + "; "
                + Formats.count(status.deadLetters(), "dead letter")));
    rows.add(List.of("latency", latency(metrics.path("transaction_distribution_latency"))));
    rows.add(List.of("looked", time.truncatedTo(ChronoUnit.SECONDS).toString()));
    return Formats.table(rows);
  }

  private static String latency(JsonNode latency) {
    double slowest = latency.path("p99Seconds").asDouble(0);
    return slowest == 0
        ? "no submissions in the last ten minutes"
        : String.format(
            Locale.ROOT,
            "p50 %.0f ms, p95 %.0f ms, p99 %.0f ms until leaving the outbox",
            latency.path("p50Seconds").asDouble(0) * 1e3,
            latency.path("p95Seconds").asDouble(0) * 1e3,
            slowest * 1e3);
  }

  private static String gone(NodeJson.Status status) {
    long gone = Document.orEmpty(status.network(), NodeJson.Network.class).gone();
    return gone == 0 ? "" : ", " + gone + " gone";
  }

  private interface Growth {
    double since(Sample sample);
  }

  private static String rate(
      Optional<Sample> last, Growth growth, Sample now, String unit, double per) {
    return last.map(sample ->
            String.format(
                Locale.ROOT,
                " %.1f%s",
                growth.since(sample) / per / ((now.nanos() - sample.nanos()) / 1e9),
                unit))
        .orElse(" -");
  }
}
