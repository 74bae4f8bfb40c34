package dev.sorcha.peer.app.cli.subscribers;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.topics.MessageText;
import dev.sorcha.peer.base.facts.Subscriber;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists subscribers; its subcommands inspect and move one, and handle what it rejected. */
@Command(
    name = "subscribers",
    description = "List subscribers; see why one is stuck, skip, retry or rewind.",
    subcommands = {
      SubscribersShowCommand.class,
      SubscribersSkipCommand.class,
      SubscribersRejectedCommand.class,
      RejectionsCommand.Retry.class,
      RejectionsCommand.Discard.class,
      SubscribersRewindCommand.class,
      SubscribersTopicsCommand.class,
      SubscribersResumeCommand.class,
      SubscribersRemoveCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer subscribers                             how far each is behind",
      "  sorcha-peer subscribers show billing                why it is stuck",
      "  sorcha-peer subscribers skip billing                set that item aside",
      "  sorcha-peer subscribers retry billing               deliver it after a fix",
      "  sorcha-peer subscribers rewind billing --since 1h   replay the last hour",
      "",
      "A subscriber is an application whose cursor the node keeps. Its first stream creates it, as"
          + " 'sorcha-peer subscribe TOPIC --subscriber NAME' does."
    })
public final class SubscribersCommand extends WatchableCommand {

  private static final List<String> COLUMNS =
      List.of("NAME", "ACKNOWLEDGED", "BEHIND", "STATE", "WAITING", "RATE", "WORKERS");
  private static final List<String> MORE_COLUMNS =
      List.of("UNACKNOWLEDGED", "SEEN", "CREATED", "MISSED");

  private static final List<String> OPTIONAL_COLUMNS = List.of("REJECTED", "RETRYING", "TOPICS");

  private static final List<String> CSV_COLUMNS =
      List.of(
          "name",
          "acknowledged",
          "createdAt",
          "lastSeen",
          "suspended",
          "streaming",
          "unacknowledged",
          "behind",
          "state",
          "topics",
          "rejected",
          "retrying");

  @Option(names = "--quiet", description = "Print only the names, one per line.")
  private boolean quiet;

  @Option(
      names = "--wide",
      description = "Shorten nothing, and add times, missed sequences, rejections and topics.")
  private boolean wide;

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    NodeClient client = client();
    Document<SubscriberJson.All> response =
        client.get("/api/v1/subscribers", SubscriberJson.All.class);
    List<Document<SubscriberJson.Row>> rows =
        response.elements("subscribers", SubscriberJson.Row.class);
    if (quiet) {
      rows.forEach(row -> console().print(Cells.text(row.value().name())));
      return ExitCode.OK;
    }
    switch (output.format()) {
      case JSON -> console().print(response);
      case TABLE -> print(rows, client.now());
      case CSV -> Csv.lines(SubscriberJson.Row.class, CSV_COLUMNS, rows).forEach(console()::print);
    }
    return ExitCode.OK;
  }

  private void print(List<Document<SubscriberJson.Row>> rows, Instant now) {
    if (rows.isEmpty()) {
      console().say("the node has no subscribers");
      return;
    }
    if (wide) {
      boolean hasMore =
          rows.stream()
              .map(Document::value)
              .anyMatch(row -> !row.topics().isEmpty() || row.rejected() + row.retrying() > 0);
      Formats.table(
              joined(COLUMNS, MORE_COLUMNS, hasMore ? OPTIONAL_COLUMNS : List.of()),
              rows,
              row ->
                  joined(
                      cells(row, Integer.MAX_VALUE),
                      moreCells(row.value(), now),
                      hasMore ? optionalCells(row.value()) : List.of()))
          .forEach(console()::print);
      return;
    }
    Layout.table(COLUMNS, rows, (row, width) -> cells(row, width)).forEach(console()::print);
    rows.forEach(row -> printNotes(row.value(), now));
  }

  /** The table has no room for further columns. */
  private void printNotes(SubscriberJson.Row row, Instant now) {
    String name = Layout.shorten(Cells.text(row.name()), 20);
    if (row.gap() != null) {
      console().say(name + " missed " + gap(row.gap()));
    }
    if (row.pendingGap() != null) {
      console().say(name + ": " + MessageText.gap(row.pendingGap()));
    }
    if (!row.topics().isEmpty()) {
      console().say(name + " reads " + Cells.text(String.join(",", row.topics())));
    }
    SubscriberAdvice.afterSkip(row).ifPresent(advice -> console().say(name + ": " + advice));
    SubscriberJson.Item next = row.next();
    if (next != null && SubscriberAdvice.isHeldUp(row)) {
      console()
          .say(
              name
                  + " is stuck at "
                  + SubscriberAdvice.item(next)
                  + (row.failure() == null
                      ? ""
                      : ": " + SubscriberAdvice.error(row.failure(), now)));
      advise("see it:  " + SubscriberAdvice.command("show", row.name(), ""));
      advise("skip it: " + SubscriberAdvice.skip(row.name(), next));
    }
    if (row.rejected() > 0) {
      console().say(name + " has rejected " + SubscriberAdvice.rejections(row));
      advise("list:    " + SubscriberAdvice.command("rejected", row.name(), ""));
      advise("retry:   " + SubscriberAdvice.command("retry", row.name(), ""));
    }
  }

  private void advise(String line) {
    console().err().println("  " + hints().in(line));
  }

  private static List<String> optionalCells(SubscriberJson.Row row) {
    return List.of(
        Integer.toString(row.rejected()),
        Integer.toString(row.retrying()),
        row.topics().isEmpty() ? "-" : PayloadText.escape(String.join(",", row.topics())));
  }

  private static List<String> joined(List<String> first, List<String> second, List<String> third) {
    return Stream.of(first, second, third).flatMap(List::stream).toList();
  }

  private static List<String> cells(Document<SubscriberJson.Row> document, int nameWidth) {
    SubscriberJson.Row row = document.value();

    return List.of(
        Layout.shorten(Cells.text(row.name()), nameWidth),
        Long.toString(row.acknowledged()),
        row.behind() + (row.topics().isEmpty() ? " tx" : " msg"),
        Cells.text(row.state()),
        Cells.orDash(Formats.amount(Duration.ofMillis(row.waitingMillis()))),
        String.format(Locale.ROOT, row.perSecond() < 10 ? "%.1f/s" : "%.0f/s", row.perSecond()),
        row.workers() == 0 ? "-" : Integer.toString(row.workers()));
  }

  private static List<String> moreCells(SubscriberJson.Row row, Instant now) {
    return List.of(
        String.valueOf(row.unacknowledged()),
        Cells.relative(row.lastSeen(), now),
        Cells.relative(row.createdAt(), now),
        gap(row.gap()));
  }

  /** Formats the range of sequences in which transactions are missing. */
  static String gap(Subscriber.@Nullable Gap gap) {
    return gap != null ? (gap.after() + 1) + " to " + gap.through() : "-";
  }
}
