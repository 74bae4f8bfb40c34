package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.ValidationJson;
import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.LargeDocuments;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.model.PeerNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the transactions that the node's validator has rejected. */
@Command(
    name = "invalid",
    description = "List or retry transactions that the validator has rejected.",
    subcommands = InvalidCommand.Retry.class,
    footer = "Lists the latest 10,000 since the node's start, the newest last.")
public final class InvalidCommand extends NodeCommand {

  private static final List<String> COLUMNS = List.of("HASH", "SIZE", "WHEN", "FROM", "REASON");

  private static final List<String> CSV_COLUMNS =
      List.of("hash", "size", "at", "sender", "setAside", "reason");

  /** Has rejected transactions judged again. */
  @Command(
      name = "retry",
      description = "Judge rejected transactions again, after correcting the validator.",
      footer =
          "The node judges the copies that it has set aside, and reads its neighbours' logs again"
              + " for what it lacks. Applications must repeat their rejected submissions"
              + " themselves.")
  static final class Retry extends NodeCommand {

    @Mixin private TextOutput output = new TextOutput();

    @Override
    protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
      Document<ValidationJson.Retry> begun =
          client().post("/api/v1/invalid/retry", ValidationJson.Retry.class);
      console()
          .print(
              output.isJson()
                  ? begun
                  : "reading the neighbours' logs again, and judging "
                      + Formats.count(begun.value().setAside(), "transaction")
                      + " that the node had set aside");
      return ExitCode.OK;
    }
  }

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<ValidationJson.Page> page =
        LargeDocuments.get(
            client(), "/api/v1/invalid?limit=" + Validation.MAX_INVALID, ValidationJson.Page.class);
    switch (output.format()) {
      case JSON -> console().print(page);
      case TABLE -> print(page.value());
      case CSV ->
          Csv.lines(
                  ValidationJson.Invalid.class,
                  CSV_COLUMNS,
                  page.elements("transactions", ValidationJson.Invalid.class).reversed())
              .forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private void print(ValidationJson.Page page) throws CommandFailed, NodeUnreachable {
    if (page.transactions().isEmpty()) {
      console().say("there are no invalid transactions");
      return;
    }
    PeerNames names = OptionalDetails.names(client(), console());
    Instant now = client().now();
    Formats.table(
            COLUMNS,
            page.transactions().reversed(),
            it ->
                List.of(
                    Formats.shortId(Cells.text(it.hash())),
                    String.valueOf(it.size()),
                    Cells.relative(it.at(), now),
                    InvalidRows.sender(it, names),
                    Cells.orDash(it.reason())))
        .forEach(console()::print);
    if (!page.bySender().isEmpty()) {
      console()
          .say(
              page.bySender().entrySet().stream()
                  .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                  .map(it -> it.getValue() + " from " + Cells.peer(names, it.getKey()))
                  .collect(Collectors.joining(", ")));
    }
  }
}
