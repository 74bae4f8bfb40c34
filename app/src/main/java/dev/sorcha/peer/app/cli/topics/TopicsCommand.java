package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.api.service.reading.TopicQuery;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListOutput;
import dev.sorcha.peer.app.cli.command.WatchableCommand;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.Layout;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Lists topics; its subcommands show and end waits, and save and verify envelopes. */
@Command(
    name = "topics",
    description = "List topics, release waiting messages, or verify envelopes.",
    subcommands = {
      TopicsWaitingCommand.class,
      TopicsReleaseCommand.class,
      TopicsSaveCommand.class,
      TopicsVerifyCommand.class
    },
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer topics                      messages, size, origins and activity",
      "  sorcha-peer topics --topic 'order.*'    the first page of these topics",
      "  sorcha-peer topics waiting              messages that wait for earlier ones",
      "  sorcha-peer topics save HASH proof.bin  write an envelope to a file",
      "  sorcha-peer topics verify proof.bin     check its signature without a node",
      "",
      "The figures cover the messages that this node still keeps."
    })
public final class TopicsCommand extends WatchableCommand {

  private static final List<String> COLUMNS =
      List.of("TOPIC", "MESSAGES", "SIZE", "LAST", "ORIGINS");

  private static final List<String> CSV_COLUMNS =
      List.of("name", "messages", "bytes", "lastAt", "origins", "fromStrangers");

  @Option(
      names = "--topic",
      paramLabel = "TOPICS",
      description = "Only these names or prefixes, separated by commas.")
  private String topics = "";

  @Option(names = "--after", paramLabel = "TOPIC", description = "Begin the page after this name.")
  private String after = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Topics in a page, 1..1000 (default: 1000).")
  private @Nullable Integer limit;

  @Option(names = "--wide", description = "Shorten nothing.")
  private boolean wide;

  @Mixin private ListOutput output = new ListOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    TopicClient node = new TopicClient(client());
    Document<TopicJson.TopicList> response =
        topics.isEmpty() && after.isEmpty() && limit == null
            ? node.topics()
            : node.topics(topics, after, Objects.requireNonNullElse(limit, TopicQuery.MAX_LIMIT));
    switch (output.format()) {
      case JSON -> console().print(response);
      case TABLE -> print(response.value(), client().now());
      case CSV ->
          Csv.lines(
                  CSV_COLUMNS,
                  response.value().topics().stream().map(TopicsCommand::csvRow).toList())
              .forEach(console()::print);
    }
    if (response.value().truncated()) {
      String next = response.value().next();
      console()
          .say(
              next == null || next.isEmpty()
                  ? "these are only the most recent topics; use --topic or --limit to page through"
                      + " all"
                  : "there are more topics; continue with --after=" + Cells.text(next));
    }
    return ExitCode.OK;
  }

  private static JsonNode csvRow(TopicJson.TopicRow row) {
    return CliJson.object(row).put("origins", origins(row));
  }

  private void print(TopicJson.TopicList list, Instant now) {
    if (list.topics().isEmpty()) {
      console()
          .say(
              topics.isEmpty() && after.isEmpty()
                  ? "the node has no messages"
                  : "no topic matches");
    } else if (wide) {
      Formats.table(COLUMNS, list.topics(), row -> cells(row, now, Integer.MAX_VALUE))
          .forEach(console()::print);
    } else {
      Layout.table(COLUMNS, list.topics(), (row, width) -> cells(row, now, width))
          .forEach(console()::print);
    }
    long fromStrangers = list.topics().stream().mapToLong(TopicJson.TopicRow::fromStrangers).sum();
    if (fromStrangers > 0) {
      console()
          .say(
              "not counted: "
                  + Formats.count(fromStrangers, "message")
                  + " of keys that were never allowed to publish them; subscribe with --strangers"
                  + " to see them");
    }
    if (list.waiting() > 0) {
      console()
          .say(
              "waiting for earlier messages: "
                  + Formats.count(list.waiting(), "envelope")
                  + "; see 'sorcha-peer topics waiting'");
    }
    if (list.invalid() > 0) {
      console()
          .say(
              "ignored since the node's start: "
                  + Formats.count(list.invalid(), "invalid envelope"));
    }
  }

  private static List<String> cells(TopicJson.TopicRow row, Instant now, int width) {
    String origins = row.origins().isEmpty() ? "-" : origins(row);
    return List.of(
        Layout.shorten(Cells.text(row.name()), width),
        Long.toString(row.messages()),
        Formats.size(row.bytes()),
        Cells.relative(row.lastAt(), now),
        origins.length() > width && row.origins().size() > 1
            ? row.origins().size() + " nodes"
            : Layout.shorten(origins, width));
  }

  private static String origins(TopicJson.TopicRow row) {
    return row.origins().stream().map(MessageText::member).collect(Collectors.joining(", "));
  }
}
