package dev.sorcha.peer.node.cli.subscribers;

import dev.sorcha.peer.node.api.model.DeliveryJson;
import dev.sorcha.peer.node.api.model.RejectionJson;
import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.LargeDocuments;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.command.TextOutput;
import dev.sorcha.peer.node.cli.json.Document;
import dev.sorcha.peer.node.cli.terminal.Cells;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.cli.terminal.Formats;
import dev.sorcha.peer.node.cli.terminal.PayloadText;
import dev.sorcha.peer.node.cli.topics.MessageText;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists what a subscriber has rejected. */
@Command(
    name = "rejected",
    description = "List what a subscriber rejected or skipped, with the reasons.",
    footer =
        "The node keeps each item until you retry or discard it. Those commands take its position.")
final class SubscribersRejectedCommand extends SubscriberCommand {
  @Mixin private TextOutput output = new TextOutput();

  @Override
  int runForSubscriber() throws CommandFailed, NodeUnreachable, ApiProblem {
    List<Document<RejectionJson.Row>> page = page(0);
    if (page.isEmpty()) {
      console().say("the node keeps no rejections of " + Cells.text(name()));
    }
    while (!page.isEmpty() && !console().out().checkError()) {
      Instant now = client().now();
      page.forEach(rejection -> print(rejection, now));
      page = page(page.getLast().value().position());
    }
    return ExitCode.OK;
  }

  private List<Document<RejectionJson.Row>> page(long after)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    return LargeDocuments.get(client(), path("rejections?after=" + after), RejectionJson.Page.class)
        .elements(RejectionJson.Page::rejections, RejectionJson.Row.class);
  }

  private void print(Document<RejectionJson.Row> document, Instant now) {
    if (output.isJson()) {
      console().print(PayloadText.json("rejection/v1", document.json()));
      return;
    }
    RejectionJson.Row rejection = document.value();
    console()
        .print(
            "position %d, rejected %s%s: %s"
                .formatted(
                    rejection.position(),
                    Cells.relative(rejection.rejectedAt(), now),
                    rejection.retrying() ? ", being retried" : "",
                    rejection.reason().isEmpty()
                        ? "no reason given"
                        : PayloadText.escape(rejection.reason())));
    DeliveryJson.Row transaction = rejection.transaction();
    if (rejection.message() != null) {
      console()
          .print(
              "  "
                  + Formats.shortId(Cells.text(rejection.message().id()))
                  + "  "
                  + MessageText.line(rejection.message()));
    } else if (transaction != null) {
      console()
          .print(
              "  "
                  + Formats.shortId(Cells.text(rejection.hash()))
                  + "  "
                  + PayloadText.line(
                      PayloadText.decode(transaction.text(), transaction.data()),
                      transaction.size()));
    }
  }
}
