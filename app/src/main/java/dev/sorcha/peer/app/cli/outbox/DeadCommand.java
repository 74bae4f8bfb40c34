package dev.sorcha.peer.app.cli.outbox;

import dev.sorcha.peer.api.model.OutboxJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OutboxClient;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.transactions.EnvelopeMessages;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists dead letters; its subcommands retry, export or discard them. */
@Command(
    name = "dead",
    description = "List, retry, export or discard transactions that no peer took.",
    subcommands = {
      DeadShowCommand.class,
      DeadChangeCommand.Retry.class,
      DeadChangeCommand.Discard.class,
      DeadExportCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer dead                                all dead letters with their reasons",
      "  sorcha-peer dead retry --reason 'larger than'   retry those that were too large",
      "  sorcha-peer dead export > dead.jsonl            save them with their bytes",
      "  sorcha-peer dead discard 4fc51a9e               discard one; the node logs it"
    })
public final class DeadCommand extends WatchableCommand {

  private static final List<String> COLUMNS =
      List.of("HASH", "SIZE", "ACCEPTED", "TRIES", "FIRST", "LAST", "RETRIED", "REASON");

  private static final List<String> CSV_COLUMNS =
      List.of(
          "hash",
          "sequence",
          "size",
          "acceptedAt",
          "attempts",
          "firstAttempt",
          "lastAttempt",
          "retried",
          "reason");

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Show only dead letters whose reason contains this text.")
  private String reason = "";

  @Option(names = "--quiet", description = "Print only the hashes, one per line.")
  private boolean quiet;

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    List<Document<OutboxJson.Letter>> letters = new OutboxClient(client).deadLetters(reason);
    if (quiet) {
      letters.forEach(letter -> console().print(Cells.text(letter.value().hash())));
      return ExitCode.OK;
    }
    switch (output.format()) {
      case JSON ->
          console()
              .print(
                  CliJson.line(
                      Map.of(
                          "schema",
                          "dead-letters/v1",
                          "total",
                          letters.size(),
                          "deadLetters",
                          letters.stream().map(Document::json).toList())));
      case TABLE -> print(letters, client.now());
      case CSV ->
          Csv.lines(OutboxJson.Letter.class, CSV_COLUMNS, letters).forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private void print(List<Document<OutboxJson.Letter>> letters, Instant now) {
    if (letters.isEmpty()) {
      console()
          .say(reason.isEmpty() ? "there are no dead letters" : "no dead letter has this reason");
      return;
    }
    EnvelopeMessages.table(
            COLUMNS,
            letters,
            letter -> cells(letter.value(), now),
            letter -> letter.value().messages())
        .forEach(console()::print);
  }

  private static List<String> cells(OutboxJson.Letter letter, Instant now) {
    return List.of(
        Formats.shortId(Cells.text(letter.hash())),
        String.valueOf(letter.size()),
        Cells.relative(letter.acceptedAt(), now),
        String.valueOf(letter.attempts()),
        Cells.relative(letter.firstAttempt(), now),
        Cells.relative(letter.lastAttempt(), now),
        String.valueOf(letter.retried()),
        Cells.orDash(letter.reason()));
  }
}
