package dev.sorcha.peer.app.cli.stored;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.Moment;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.StartOptions;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.topics.MessageText;
import dev.sorcha.peer.app.cli.topics.OriginOptions;
import dev.sorcha.peer.app.cli.topics.TopicClient;
import dev.sorcha.peer.app.cli.transactions.ItemTable;
import dev.sorcha.peer.app.cli.transactions.ListedItem;
import dev.sorcha.peer.app.cli.transactions.StoredTransactions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists stored transactions and messages. */
@Command(
    name = "list",
    description = "List the newest transactions and messages, or those since a time.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer list                                   the newest 20",
      "  sorcha-peer list --since yesterday --until today   all of yesterday",
      "  sorcha-peer list --since 7d | grep order-17        find one by its content",
      "  sorcha-peer list --topic 'stock.*' --last 5        messages, with their origin",
      "",
      "TIME is when it reached this node, and VIA the peer that relayed it. The topic of a message"
          + " is in parentheses. A line has the first 4 KiB of the content, and a terminal shows"
          + " what fits; 'sorcha-peer get HASH' shows all of it."
    })
public final class ListCommand extends NodeCommand {
  private static final long USUAL_COUNT = 20;

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "List the newest N, at most 1000 (default: 20).")
  private @Nullable Long last;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = Moment.Converter.class,
      description = "List all since this time: " + Moment.FORMS + ".")
  private @Nullable Moment since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = Moment.Converter.class,
      description = "With --since: stop at this time (default: now).")
  private @Nullable Moment until;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "List only messages: of a topic, a prefix such as 'stock.*', or '*'.")
  private @Nullable String topic;

  @Mixin private OriginOptions signers = new OriginOptions();

  @Mixin private TextOutput output = new TextOutput();

  private boolean isEmpty = true;

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    if (since != null && last != null) {
      throw new UsageException("--since, --last: both given (expected: at most one)");
    }
    StartOptions.check(null, null, last);
    if (until != null && since == null) {
      throw new UsageException("--until: only with --since");
    }
    ItemTable table = new ItemTable(console());
    if (topic == null && !signers.isGiven()) {
      listTransactions(table);
    } else {
      List<String> terms = signers.addedTo(List.of(Objects.requireNonNullElse(topic, "*")));
      listMessages(table, "topics=" + NodeClient.encoded(String.join(",", terms)) + "&");
    }
    if (isEmpty) {
      String none = topic == null ? "nothing" : "no message in these topics";
      console()
          .say(
              "the node stores "
                  + (signers.isGiven() ? "no such message" : none)
                  + (since == null ? "" : " from that time"));
    }
    return ExitCode.OK;
  }

  private long count() {
    return Objects.requireNonNullElse(last, USUAL_COUNT);
  }

  /** A list has an end even if the node receives more than the command can read. */
  private Range range(Instant now) {
    if (since != null && until != null && until.millis(now) < since.millis(now)) {
      throw new UsageException("--until: it is earlier than --since");
    }
    return since == null
        ? new Range("last=" + count(), count(), Long.MAX_VALUE)
        : new Range(
            "since=" + since.millis(now),
            Long.MAX_VALUE,
            until != null ? until.millis(now) : now.plus(NodeClient.MIN_CLOCK_SKEW).toEpochMilli());
  }

  /** Where a list starts, and the number of rows and the time at which it ends. */
  private record Range(String start, long rows, long untilMillis) {}

  private void listTransactions(ItemTable table) throws CommandFailed, NodeUnreachable, ApiProblem {
    StoredTransactions stored = new StoredTransactions(client());
    Range range = range(stored.now());
    // Envelopes can have more messages than were asked for, so only the newest are kept.
    Deque<ListedItem> waiting = new ArrayDeque<>();
    long left = range.rows();
    for (String start = range.start(); left > 0 && !console().out().checkError(); ) {
      List<DeliveryJson.Row> page = stored.page(start + StoredTransactions.PREVIEWS);
      List<DeliveryJson.Row> wanted =
          page.stream()
              .limit(left)
              .takeWhile(row -> row.receivedAt() < range.untilMillis())
              .toList();
      for (DeliveryJson.Row row : wanted) {
        for (ListedItem item : ListedItem.of(row, stored)) {
          if (since != null) {
            print(table, item);
          } else {
            waiting.addLast(item);
          }
          if (waiting.size() > count()) {
            waiting.removeFirst();
          }
        }
      }
      if (page.isEmpty() || wanted.size() < page.size()) {
        break;
      }
      left -= page.size();
      start = "limit=1000&after=" + page.getLast().sequence();
    }
    for (ListedItem item : waiting) {
      print(table, item);
    }
  }

  private void print(ItemTable table, ListedItem item) throws CommandFailed, NodeUnreachable {
    begin(table, "VIA");
    if (output.isJson()) {
      console().print(PayloadText.json("item/v1", item.json()));
    } else {
      table.print(item, client());
    }
  }

  private void listMessages(ItemTable table, String selection)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    TopicClient topics = new TopicClient(client());
    Range range = range(topics.now());
    long left = range.rows();
    for (String start = range.start(); left > 0 && !console().out().checkError(); ) {
      List<Document<TopicJson.Message>> page = topics.page(selection + start);
      List<Document<TopicJson.Message>> wanted =
          page.stream()
              .limit(left)
              .takeWhile(one -> one.value().receivedAt() < range.untilMillis())
              .toList();
      wanted.forEach(message -> print(table, message));
      if (page.isEmpty() || wanted.size() < page.size()) {
        break;
      }
      left -= page.size();
      start = "limit=1000&after=" + page.getLast().value().position();
    }
  }

  private void print(ItemTable table, Document<TopicJson.Message> document) {
    begin(table, "ORIGIN");
    TopicJson.Message message = document.value();
    if (output.isJson()) {
      console().print(PayloadText.json("message/v1", document.json()));
    } else {
      table.print(
          message.receivedAt(),
          message.id(),
          MessageText.member(message.origin()),
          "(" + PayloadText.escape(message.topic()) + ") " + MessageText.content(message));
    }
  }

  private void begin(ItemTable table, String who) {
    if (isEmpty && !output.isJson()) {
      table.printHeading(who);
    }
    isEmpty = false;
  }
}
