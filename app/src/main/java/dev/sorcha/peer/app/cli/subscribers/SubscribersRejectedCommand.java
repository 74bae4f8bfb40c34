package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.RejectionJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.LargeDocuments;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.topics.MessageText;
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
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<RejectionJson.Page> first = page(0);
    List<Document<RejectionJson.Row>> page = rowsOf(first);
    if (page.isEmpty()) {
      console().say("the node keeps no rejections of " + Cells.text(name()));
    }
    while (!page.isEmpty() && !console().out().checkError()) {
      Instant now = client().now();
      page.forEach(rejection -> print(rejection, now));
      page = rowsOf(page(page.getLast().value().position()));
    }
    List<RejectionJson.Counted> counted = first.value().withoutCopy();
    if (counted != null) {
      counted.forEach(each -> console().say(describe(each)));
    }
    return ExitCode.OK;
  }

  private static String describe(RejectionJson.Counted counted) {
    return "%s%s had no room for a copy, at positions %d to %d"
        .formatted(
            Formats.count(counted.count(), "item"),
            counted.origin().isEmpty()
                ? ""
                : " of " + Formats.shortId(Cells.text(counted.origin())),
            counted.firstPosition(),
            counted.lastPosition());
  }

  private static List<Document<RejectionJson.Row>> rowsOf(Document<RejectionJson.Page> page) {
    return page.elements("rejections", RejectionJson.Row.class);
  }

  private Document<RejectionJson.Page> page(long after)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    return LargeDocuments.get(
        client(), path("rejections?after=" + after), RejectionJson.Page.class);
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
