package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.StatusJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.CommandHints;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Waits until submitted transactions reach the requested spread, and prints the result. */
public final class SubmitWait {

  /**
   * Pause between two queries about one transaction. The node answers a query about custody when it
   * is reached.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * Acknowledgements usually end a wait. The peers are asked only after this time, and then at
   * growing intervals, because each answer costs them a read.
   */
  private static final Duration FIRST_QUESTION = Duration.ofMillis(250);

  private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(4);

  /** The limit for the transactions of one wait, whose IDs take about ten megabytes. */
  public static final int MAX_AWAITED = 100_000;

  private final Console console;
  private final WaitTarget target;
  private final Duration timeout;
  private final TextOutput output;
  private final CommandHints hints;

  /**
   * @param timeout limit for all transactions together
   */
  public SubmitWait(
      Console console, WaitTarget target, Duration timeout, TextOutput output, CommandHints hints) {
    this.hints = hints;
    this.console = console;
    this.target = target;
    this.timeout = timeout;
    this.output = output;
  }

  /**
   * Waits for each transaction in order and prints a line about it.
   *
   * @return the exit code: REFUSED if one is a dead letter, TIMED_OUT if one did not reach the
   *     spread in time
   */
  public int await(NodeClient client, List<TxId> submitted) throws NodeUnreachable, ApiProblem {
    return await(client, submitted, Map.of());
  }

  /** Waits in the same way, and begins a line with the given name in place of the hash. */
  public int await(NodeClient client, List<TxId> submitted, Map<TxId, String> names)
      throws NodeUnreachable, ApiProblem {
    OutboxClient outbox = new OutboxClient(client);
    long end = System.nanoTime() + timeout.toNanos();
    int reached = 0;
    int dead = 0;
    int fewestCopies = target.copies();
    for (TxId id : submitted) {
      Document<StatusJson> status = awaitOne(id, outbox, end);
      fewestCopies = Math.min(fewestCopies, status.value().custody() + 1);
      reached += target.isReached(status.value()) ? 1 : 0;
      dead += WaitTarget.isDeadLetter(status.value()) ? 1 : 0;
      print(status, names.getOrDefault(id, Cells.text(status.value().hash())));
    }
    if (reached == submitted.size()) {
      return ExitCode.OK;
    }
    console.say(
        reached
            + " of "
            + Formats.count(submitted.size(), "transaction")
            + " reached this spread in "
            + timeout.toSeconds()
            + " s"
            + (dead == 0 ? "" : "; " + Formats.count(dead, "dead letter"))
            + copies(fewestCopies, submitted.size())
            + ". The node keeps accepted transactions, and continues with them: "
            + hints.in("'sorcha-peer tx HASH' shows their progress"));
    return dead > 0 ? ExitCode.REFUSED : ExitCode.TIMED_OUT;
  }

  private String copies(int fewest, int transactions) {
    return target.strict() && fewest < target.copies()
        ? "; %s %d of %d copies, counting this node's"
            .formatted(transactions == 1 ? "it has" : "one has only", fewest, target.copies())
        : "";
  }

  private Document<StatusJson> awaitOne(TxId id, OutboxClient outbox, long end)
      throws NodeUnreachable, ApiProblem {
    long interval = FIRST_QUESTION.toNanos();
    long question = System.nanoTime() + interval;
    Document<StatusJson> status = statusOf(id, outbox, end);
    int answered = 0;
    while (!isOver(status.value()) && System.nanoTime() - end < 0) {
      pause();
      if (!target.isCustody() && System.nanoTime() - question >= 0) {
        status = outbox.statusFromPeers(id);
        answered = status.value().reached();
        interval = Math.min(2 * interval, LONGEST_INTERVAL.toNanos());
        question = System.nanoTime() + interval;
      } else {
        Document<StatusJson> local = statusOf(id, outbox, end);
        // Acknowledgements can show fewer holders than the last answers did.
        status = local.value().reached() >= answered || isOver(local.value()) ? local : status;
      }
    }
    return status;
  }

  private Document<StatusJson> statusOf(TxId id, OutboxClient outbox, long end)
      throws NodeUnreachable, ApiProblem {
    if (!target.isCustody()) {
      return outbox.statusOf(id);
    }
    long left = TimeUnit.NANOSECONDS.toSeconds(end - System.nanoTime());
    return outbox.statusOnceCopied(
        id, target.copies(), target.strict(), Math.clamp(left, 0, OutboxClient.MAX_WAIT_SECONDS));
  }

  private boolean isOver(StatusJson status) {
    return target.isReached(status) || WaitTarget.isDeadLetter(status);
  }

  private static void pause() throws NodeUnreachable {
    try {
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new NodeUnreachable("interrupted while waiting", true, interrupted);
    }
  }

  private void print(Document<StatusJson> document, String name) {
    if (output.isJson()) {
      Map<String, JsonNode> members = new LinkedHashMap<>();
      document
          .json()
          .properties()
          .forEach(member -> members.put(member.getKey(), member.getValue()));
      console.print(CliJson.line(members));
    } else {
      StatusJson status = document.value();
      console.print(name + "  " + Cells.text(status.stage()) + "  " + TxRows.seen(status));
    }
  }
}
