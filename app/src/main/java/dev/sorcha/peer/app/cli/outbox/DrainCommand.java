package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.api.model.DrainJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.http.LineReader;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Drains a node: it refuses submissions, hands over its outbox, and shuts down. */
@Command(
    name = "drain",
    description = "Stop a node after it has handed over its outbox.",
    footer = {
      "The node refuses new submissions, hands over its outbox and shuts down. Transactions without"
          + " enough copies on peers at the time-out are printed; they stay in the node's folder,"
          + " and the next start offers them again.",
      "Exit status 0: nothing is left; 1: transactions are left. The node itself exits with 0 in"
          + " both cases. Interrupting this command does not stop the drain. SIGTERM stops the node"
          + " at once and loses nothing either."
    })
public final class DrainCommand extends NodeCommand {

  /** The last line has up to 200 entries of a few hundred characters each. */
  private static final int MAX_LINE = 1 << 20;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Time limit for the hand-over, up to a day (default: 60s).")
  private Duration timeout = Duration.ofSeconds(60);

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    try (InputStream in = new OutboxClient(client).drain(timeout)) {
      LineReader lines = new LineReader(in, MAX_LINE);
      for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
        Document<DrainJson.Line> report = Document.parse(line.get(), DrainJson.Line.class);
        if (report.value().state().equals("draining")) {
          console().say(Formats.count(report.value().waiting(), "transaction") + " waiting");
        } else {
          return end(report);
        }
      }
      throw brokenOff("the answer is incomplete");
    } catch (IOException | IllegalArgumentException broken) {
      throw brokenOff(String.valueOf(broken.getMessage()));
    }
  }

  private static CommandFailed brokenOff(String why) {
    return new CommandFailed(
        ExitCode.FAILED,
        "the connection to the node broke, and the node may have stopped: "
            + why
            + "; see its log");
  }

  private int end(Document<DrainJson.Line> report) {
    int left = report.value().waiting();
    if (output.isJson()) {
      console().print(report);
    } else {
      for (OutboxJson.Entry entry : report.value().entries()) {
        console()
            .print(
                Cells.text(entry.hash())
                    + "  "
                    + Cells.text(entry.stage())
                    + "  held by "
                    + Formats.count(entry.custody(), "peer"));
      }
      console()
          .say(
              left == 0
                  ? "drained: every transaction was handed over; the node is shutting down"
                  : "time-out: the node is shutting down; "
                      + Formats.count(left, "transaction")
                      + (left == 1 ? " stays" : " stay")
                      + " in its folder until the next start");
    }
    return left == 0 ? ExitCode.OK : ExitCode.FAILED;
  }
}
