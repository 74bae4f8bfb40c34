package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.WaitJson;
import dev.sorcha.peer.api.service.admin.TopicWaits;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the messages that wait for earlier ones. */
@Command(
    name = "waiting",
    description = "List the messages that wait for earlier ones.",
    footer =
        "The longest wait without progress comes first. LACKING has the awaited numbers. To go on"
            + " without them, use 'topics release'.")
final class TopicsWaitingCommand extends NodeCommand {
  private static final List<String> COLUMNS =
      List.of("TOPIC", "ORIGIN", "MESSAGES", "LACKING", "STALLED");

  @Parameters(
      arity = "0..1",
      paramLabel = "TOPICS",
      description = "Names or prefixes, separated by commas (default: all).")
  private String topics = "*";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Number of rows, 1..1000 (default: 100).")
  private int limit = TopicWaits.DEFAULT_LIMIT;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    // Without a filter, the node lists all topics that the token may read.
    String filter = topics.equals("*") ? "" : "topics=" + NodeClient.encoded(topics) + "&";
    String path = "/api/v1/topics/waiting?" + filter + "limit=" + limit;
    Document<WaitJson.WaitList> response = client().get(path, WaitJson.WaitList.class);
    if (output.isJson()) {
      console().print(response);
    } else if (response.value().waits().isEmpty()) {
      console().say("no messages are waiting");
    } else {
      Formats.table(COLUMNS, response.value().waits(), TopicsWaitingCommand::cells)
          .forEach(console()::print);
    }
    if (response.value().truncated()) {
      console().say("there are more waits; name some topics, or raise --limit");
    }
    return ExitCode.OK;
  }

  private static List<String> cells(WaitJson.WaitRow row) {
    String lacking =
        row.lacking().stream()
            .map(range -> MessageText.numbers(range.first(), range.last()))
            .collect(Collectors.joining(", "));
    return List.of(
        Cells.text(row.topic()),
        MessageText.member(row.origin()),
        Long.toString(row.messages()),
        Cells.orDash(lacking) + (row.awaitsArchive() ? " (from an archive)" : ""),
        Formats.duration(Duration.ofMillis(row.stalledMillis())));
  }
}
