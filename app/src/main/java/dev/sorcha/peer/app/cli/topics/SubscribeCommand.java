package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter.Place;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter.Start;
import dev.sorcha.peer.app.cli.command.Moment;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.StartOptions;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.http.EventStream;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.topics.index.MessageSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the messages of some topics as they arrive. */
@Command(
    name = "subscribe",
    description = "Show the messages of some topics as they arrive.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer subscribe 'stock.*' --since 1h     the last hour, then new ones",
      "  sorcha-peer subscribe orders --subscriber shop  what 'shop' has not seen",
      "  sorcha-peer subscribe prices --origin hub --valid-keys-only",
      "  sorcha-peer subscribe invoices --last 1 --count 1 --raw > newest.pdf",
      "",
      "Prints the time of publication, topic, member, [headers] and payload. Backslashes and"
          + " control characters are escaped, and binary or very long payloads are shortened; --raw"
          + " and --output json have every byte. (late), (reused) and (retry) mark messages that"
          + " are out of order, and (expires TIME) or (expired TIME) those with a deadline."
          + " Missing and withheld messages are reported on standard error.",
      "",
      "Continues after a restart of the node. Exit status 0: --count is reached; 5: --timeout has"
          + " passed before that; 130: ^C."
    })
public final class SubscribeCommand extends NodeCommand {

  private @Nullable GapJson reportedGap;

  @Parameters(
      arity = "1..*",
      paramLabel = "TOPIC",
      description = "A name, a prefix such as 'stock.*', or '*' for all. Quote the asterisk.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--after",
      paramLabel = "N",
      description =
          "Start after this position; 0: everything (default: only new ones, but everything"
              + " for a new subscriber).")
  private @Nullable Long after;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = Moment.Converter.class,
      description = "Start with what reached the node since this time: " + Moment.FORMS + ".")
  private @Nullable Moment since;

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Start with the newest N messages, at most 1000.")
  private @Nullable Long last;

  @Option(
      names = "--newest",
      description = "Start a new subscriber with the next message, instead of the oldest.")
  private boolean newest;

  @Option(
      names = "--subscriber",
      paramLabel = "NAME",
      description =
          "Resume at the cursor of subscriber NAME, which the node keeps. Messages are"
              + " acknowledged after they were written, so a crash repeats up to 128. The options"
              + " above are the start of a new"
              + " subscriber.")
  private @Nullable String subscriber;

  @Option(
      names = "--strangers",
      description =
          "In a private network, also show messages of keys that were never allowed to publish"
              + " them.")
  private boolean strangers;

  @Option(
      names = "--accept",
      paramLabel = "KIND",
      description =
          "Also show expired messages, or those of retired keys. With --subscriber, also show late"
              + " ones instead of setting them aside, or continue after a loss. Separate the words"
              + " expired, retired, late and loss by commas.")
  private List<String> accepted = new ArrayList<>();

  @Option(
      names = "--raw",
      description = "Write only the bytes of the payloads, with nothing between them.")
  private boolean raw;

  @Option(names = "--count", paramLabel = "N", description = "Stop after this many messages.")
  private @Nullable Long count;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Stop after this time, such as 30s or 5m.")
  private @Nullable Duration timeout;

  @Mixin private OriginOptions signers = new OriginOptions();

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    StartOptions.check(after, since, last);
    UsageException.requireAtLeast("--count", count, 1);
    if (raw && output.isJson()) {
      throw new UsageException("--raw, --output json: both given (expected: at most one)");
    }
    try {
      return new DeliveryPrinter<>(
              console(),
              node(),
              new Selection(
                  selectionQuery(),
                  StartOptions.parameter(subscriber != null, newest, after, since, last)),
              subscriber,
              after,
              count,
              StartOptions.gate(accepted))
          .run(timeout);
    } catch (ApiProblem problem) {
      if (problem.code().startsWith("CURSOR_")) {
        // The node names the remedy, and the usual one is about transactions.
        throw new CommandFailed(problem.exitCode(), "the node refused: " + problem.getMessage());
      }
      throw problem;
    }
  }

  private String selectionQuery() {
    try {
      var selection = MessageSelection.parse(String.join(",", signers.addedTo(topics)), strangers);
      return "topics="
          + NodeClient.encoded(String.join(",", selection.terms()))
          + (strangers ? "&strangers=true" : "");
    } catch (IllegalArgumentException invalid) {
      throw new UsageException(String.valueOf(invalid.getMessage()));
    }
  }

  private final class Selection implements DeliveryPrinter.Source<Document<TopicJson.Message>> {

    private final String query;
    private final String usualStart;

    Selection(String query, String usualStart) {
      this.usualStart = usualStart;
      this.query = query;
    }

    @Override
    public String eventType() {
      return "message";
    }

    @Override
    public String idParameter() {
      return "afterId";
    }

    @Override
    public Start start(NodeClient client) throws CommandFailed, NodeUnreachable, ApiProblem {
      if (since != null) {
        return new Start.ChosenByNode("&since=" + since.millis(new TopicClient(client).now()));
      }
      return new Start.ChosenByNode(last != null ? "&last=" + last : usualStart);
    }

    @Override
    public EventStream open(NodeClient client, String parameters)
        throws CommandFailed, NodeUnreachable, ApiProblem {
      return new TopicClient(client).messages(query + parameters);
    }

    @Override
    public Document<TopicJson.Message> parse(EventStream.Event event) {
      Document<TopicJson.Message> message = event.parse(TopicJson.Message.class);
      if (!message.json().path("origin").isObject()) {
        throw new IllegalArgumentException("it has no origin");
      }
      return message;
    }

    @Override
    public Place placeOf(Document<TopicJson.Message> document) {
      TopicJson.Message message = document.value();
      return Place.of(message.position(), message.id(), message.rewoundAt(), message.retry());
    }

    @Override
    public void show(NodeClient client, Document<TopicJson.Message> message) {
      print(message);
    }

    @Override
    public void showGap(GapJson gap) {
      reportGap(gap);
    }

    @Override
    public void showWithheld(Document<TopicJson.Message> document) {
      TopicJson.Message notice = document.value();
      reportLosses(notice);
      console()
          .say(
              "the message at position %d is withheld (%s)"
                  .formatted(notice.position(), Cells.text(String.valueOf(notice.withheld()))));
    }
  }

  private void print(Document<TopicJson.Message> document) {
    TopicJson.Message message = document.value();
    reportLosses(message);
    if (Boolean.TRUE.equals(message.beganEarlier())) {
      console()
          .say(
              "%s published in %s before this node's history begins"
                  .formatted(MessageText.member(message.origin()), Cells.text(message.topic())));
    }
    if (!raw) {
      console()
          .print(
              output.isJson()
                  ? PayloadText.json("message/v1", document.json())
                  : MessageText.line(message));
      return;
    }
    if (MessageText.hasRetiredKey(message)) {
      console()
          .say("the message at position " + message.position() + " is signed by a retired key");
    }
    if (!MessageText.isInOrder(message)) {
      console()
          .say(
              "the message at position %d is out of order (%s)"
                  .formatted(message.position(), MessageText.marks(message)));
    }
    if (MessageText.isExpired(message)) {
      console().say("the message at position " + message.position() + " has expired");
    }
    byte[] payload = MessageText.payload(message);
    console().out().write(payload, 0, payload.length);
  }

  private void reportGap(@Nullable GapJson gap) {
    if (gap != null && !gap.equals(reportedGap)) {
      reportedGap = gap;
      console().say(MessageText.gap(gap));
    }
  }

  private void reportLosses(TopicJson.Message message) {
    reportGap(message.gap());
    List<TopicJson.Missing> missing = Objects.requireNonNullElse(message.missing(), List.of());
    for (TopicJson.Missing range : missing) {
      console()
          .say(
              "missing from %s in %s: %s of epoch %s"
                  .formatted(
                      MessageText.member(message.origin()),
                      Cells.text(message.topic()),
                      (range.first() == range.last() ? "message " : "messages ")
                          + MessageText.numbers(range.first(), range.last()),
                      Cells.text(range.epoch())));
    }
  }
}
