package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Resumes a suspended subscriber. */
@Command(
    name = "resume",
    description = "Resume a suspended subscriber, beginning with the transactions that it missed.",
    footer =
        "A node suspends a subscriber when it must prune transactions that the subscriber has not"
            + " acknowledged, or when the subscriber reaches a damaged or lost part of the log."
            + " Resume soon: the node fetches missing transactions from peers, which"
            + " by default keep them for a week in a private network, and for an hour in an open"
            + " one (TransactionCacheTTL).")
final class SubscribersResumeCommand extends NodeCommand {

  @Parameters(paramLabel = "NAME", description = "Name of a subscriber.")
  private String name = "";

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<SubscriberJson.Resumption> response =
        client()
            .post(
                "/api/v1/subscribers/" + NodeClient.encoded(name) + "/resume",
                SubscriberJson.Resumption.class);
    SubscriberJson.Resumption resumed = response.value();
    String missed = SubscribersCommand.gap(resumed.gap());
    console()
        .print(
            output.isJson()
                ? response
                : "resumed  "
                    + Cells.text(resumed.name())
                    + "  continues after "
                    + resumed.acknowledged()
                    + (missed.equals("-") ? "" : "; first the missed sequences " + missed));
    return ExitCode.OK;
  }
}
