package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Counts;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.topics.MessageText;
import dev.sorcha.peer.app.cli.topics.TopicClient;
import dev.sorcha.peer.core.model.TextWidth;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows one subscriber in detail. */
@Command(
    name = "show",
    description = "Show a subscriber's next item, its last error, and what to do.")
final class SubscribersShowCommand extends SubscriberCommand {
  /** The columns that the labels leave. */
  private static final int CONTENT_WIDTH = Layout.WIDTH - 10;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    Document<SubscriberJson.Row> found =
        client()
            .get("/api/v1/subscribers", SubscriberJson.All.class)
            .elements("subscribers", SubscriberJson.Row.class)
            .stream()
            .filter(row -> row.value().name().equals(name()))
            .findFirst()
            .orElseThrow(() ->
                new CommandFailed(
                    ExitCode.NOT_FOUND,
                    "the node has no subscriber \""
                        + Cells.text(name())
                        + "\"; 'sorcha-peer subscribers' lists all"));
    if (output.isJson()) {
      console().print(PayloadText.json("subscriber/v1", found.json()));
      return ExitCode.OK;
    }
    SubscriberJson.Row row = found.value();
    Formats.table(details(row, client().now())).forEach(console()::print);
    List<List<String>> advice = advice(row);
    if (!advice.isEmpty()) {
      console().print("");
      Formats.table(hints().in(advice)).forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private List<List<String>> details(SubscriberJson.Row row, Instant now)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("name", Cells.text(row.name())));
    rows.add(
        List.of(
            "reads",
            row.topics().isEmpty() ? "transactions" : Cells.text(String.join(",", row.topics()))));
    rows.add(
        List.of(
            "state",
            Cells.orDash(row.state()) + ", last seen " + Cells.relative(row.lastSeen(), now)));
    rows.add(
        List.of(
            "behind",
            Formats.count(row.behind(), Counts.unitOf(row))
                + ", after acknowledging "
                + row.acknowledged()));
    if (row.gap() != null) {
      rows.add(List.of("missed", SubscribersCommand.gap(row.gap())));
    }
    if (row.pendingGap() != null) {
      rows.add(List.of("gap", MessageText.gap(row.pendingGap())));
    }
    SubscriberJson.Item next = row.next();
    if (next != null) {
      rows.add(
          List.of(
              SubscriberAdvice.isHeldUp(row) ? "stuck at" : "next",
              SubscriberAdvice.item(next)
                  + ", received "
                  + Cells.relative(next.receivedAt(), now)));
      rows.addAll(content(next));
    }
    SubscriberAdvice.afterSkip(row).ifPresent(advice -> rows.add(List.of("handler", advice)));
    if (row.failure() != null) {
      rows.add(List.of("error", SubscriberAdvice.error(row.failure(), now)));
    }
    rows.add(
        List.of(
            "rejected",
            SubscriberAdvice.rejections(row)
                + (row.retrying() == 0 ? "" : ", and " + row.retrying() + " being retried")));
    if (row.expired() > 0) {
      rows.add(List.of("expired", Formats.count(row.expired(), "message")));
    }
    if (row.rejectedWithoutCopy() > 0) {
      rows.add(List.of("no copy", Formats.count(row.rejectedWithoutCopy(), "further rejection")));
    }
    return rows;
  }

  /** Returns no rows if the item is gone, or if the token may not read it. */
  private List<List<String>> content(SubscriberJson.Item next)
      throws CommandFailed, NodeUnreachable {
    try {
      if (next.topic().isEmpty()) {
        byte[] body = client().transaction(TxId.parse(next.hash()));
        return List.of(contentRow(PayloadText.line(body, body.length)));
      }
      String query =
          "strangers=true&limit=1&topics="
              + NodeClient.encoded(next.topic())
              + "&after="
              + (next.sequence() - 1);
      return new TopicClient(client())
          .page(query).stream()
              .map(Document::value)
              .filter(message -> message.position() == next.sequence())
              .flatMap(message ->
                  Stream.of(
                      List.of(
                          "message",
                          Formats.shortId(Cells.text(message.id()))
                              + ", signed by "
                              + MessageText.member(message.origin())),
                      contentRow(MessageText.content(message))))
              .toList();
    } catch (ApiProblem unavailable) {
      return List.of();
    }
  }

  private static List<String> contentRow(String content) {
    return List.of("content", TextWidth.cut(content, CONTENT_WIDTH));
  }

  private List<List<String>> advice(SubscriberJson.Row row) {
    List<List<String>> rows = new ArrayList<>();
    SubscriberJson.Item next = row.next();
    if (row.suspended()) {
      rows.add(List.of("resume", SubscriberAdvice.command("resume", name(), "")));
    } else if (next != null && SubscriberAdvice.isHeldUp(row)) {
      rows.add(List.of("skip it", SubscriberAdvice.skip(name(), next)));
    }
    if (row.rejected() > 0 || row.rejectedWithoutCopy() > 0) {
      rows.add(List.of("list rejected", SubscriberAdvice.command("rejected", name(), "")));
    }
    if (row.rejected() > 0) {
      rows.add(List.of("retry rejected", SubscriberAdvice.command("retry", name(), "")));
    }
    return rows;
  }
}
