package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.api.model.NodeJson;
import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.api.model.SubmissionsJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.monitor.SubmissionSummary;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.transactions.EnvelopeMessages;
import dev.sorcha.peer.base.facts.Contents;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.NullNode;

/** Lists a node's outbox. */
@Command(
    name = "outbox",
    description = "List the outbox: transactions that wait for copies on peers.",
    footer = {
      "queued      waits for a peer, for its turn, or for the next attempt",
      "offered     announced to peers; waits for acknowledgements",
      "confirming  stored by enough peers; the node waits for a sign that it spreads",
      "",
      "After its last failed attempt a transaction is a dead letter: see 'sorcha-peer dead'."
    })
public final class OutboxCommand extends WatchableCommand {

  private static final List<String> COLUMNS =
      List.of("HASH", "SEQUENCE", "SIZE", "AGE", "STAGE", "TRIES", "HELD BY", "NEXT TRY", "REASON");

  private static final List<String> CSV_COLUMNS =
      List.of(
          "hash",
          "sequence",
          "size",
          "acceptedAt",
          "stage",
          "attempts",
          "custody",
          "nextAttempt",
          "lastReason");

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Number of entries, oldest first (default: 50; 0: all).")
  private long limit = 50;

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    OutboxClient.Queue queue = new OutboxClient(client).queue(limit > 0 ? limit : Long.MAX_VALUE);
    switch (output.format()) {
      case JSON -> console().print(json(queue));
      case TABLE -> print(queue, client);
      case CSV ->
          Csv.lines(OutboxJson.Entry.class, CSV_COLUMNS, queue.entries()).forEach(console()::print);
    }
    return ExitCode.OK;
  }

  /** Joins all pages to one answer {@code queue/v1}. */
  private static String json(OutboxClient.Queue queue) {
    Map<String, Object> members = new LinkedHashMap<>();
    queue
        .head()
        .json()
        .properties()
        .forEach(member -> members.put(member.getKey(), member.getValue()));
    members.put("entries", queue.entries().stream().map(Document::json).toList());
    boolean more = queue.entries().size() < queue.head().value().waiting();
    members.put(
        "next", more ? queue.entries().getLast().value().sequence() : NullNode.getInstance());
    return CliJson.line(members);
  }

  private void print(OutboxClient.Queue queue, NodeClient client)
      throws NodeUnreachable, ApiProblem {
    if (!queue.entries().isEmpty()) {
      NodeJson.Status status = client.status().value();
      String reason = SubmissionSummary.reason(status);
      EnvelopeMessages.table(
              COLUMNS,
              queue.entries(),
              entry -> cells(entry.value(), client.now(), reason),
              entry -> entry.value().messages())
          .forEach(console()::print);
      Contents contents =
          Document.orEmpty(status.submissions(), SubmissionsJson.class).waitingContents();
      if (contents != null && contents.messages() > 0) {
        console().say("the outbox holds " + Counts.words(contents));
      }
    }
    int dead = queue.head().value().deadLetters();
    console()
        .say(
            Formats.outbox(
                    queue.head().value().waiting(),
                    queue.head().value().copied(),
                    queue.head().value().capacity())
                + (dead == 0 ? "" : "; " + Formats.count(dead, "dead letter")));
  }

  /** Returns the result of the last attempt; without one, what the entry's stage waits for. */
  private static String reason(OutboxJson.Entry entry, String general) {
    String last = Cells.text(entry.lastReason());
    if (!last.isEmpty()) {
      return last;
    }
    return switch (Cells.text(entry.stage())) {
      case "offered" -> "announced; waiting for acknowledgements";
      case "confirming" -> "stored by enough peers; still spreading";
      default -> general.isEmpty() ? "waits for its turn" : general;
    };
  }

  private static List<String> cells(OutboxJson.Entry entry, Instant now, String general) {
    return List.of(
        Formats.shortId(Cells.text(entry.hash())),
        String.valueOf(entry.sequence()),
        String.valueOf(entry.size()),
        Cells.relative(entry.acceptedAt(), now),
        Cells.text(entry.stage()),
        String.valueOf(entry.attempts()),
        Formats.count(entry.custody(), "peer"),
        Cells.time(entry.nextAttempt())
            .map(next -> Formats.clock(next, now, ZoneId.systemDefault()))
            .orElse("-"),
        reason(entry, general));
  }
}
