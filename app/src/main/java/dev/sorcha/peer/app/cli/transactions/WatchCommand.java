package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.api.model.DeliveryJson;
import dev.sorcha.peer.api.model.GapJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter.Place;
import dev.sorcha.peer.app.cli.command.DeliveryPrinter.Start;
import dev.sorcha.peer.app.cli.command.Moment;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.PathConverter;
import dev.sorcha.peer.app.cli.command.StartOptions;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.command.TimeConverter;
import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.http.EventStream;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.core.model.TxId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints deliveries as they arrive. It knows its cursor before the first event, so a restart of the
 * node leaves no gap.
 */
@Command(
    name = "watch",
    description = "Show transactions as the node delivers them.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer watch                           new transactions",
      "  sorcha-peer watch --since 1h                the last hour, then new ones",
      "  sorcha-peer watch --after 0 --save inbox    all stored transactions, one file per body",
      "  sorcha-peer watch --raw --count 1 > copy    only the bytes of the next one",
      "  sorcha-peer watch --subscriber billing      everything that 'billing' has not"
          + " acknowledged",
      "",
      "With --subscriber the node keeps the cursor. Lines are acknowledged after they were"
          + " written, so a crash repeats up to 128.",
      "A terminal shows the time, the hash, the peer that relayed it (VIA) and the content. A pipe"
          + " gets the sequence, the hash, the size in bytes, and that peer or 'local'.",
      "Continues after a restart of the node. Exit status 5 if --timeout passes before"
          + " --count is reached, 130 after ^C, and otherwise 0."
    })
public final class WatchCommand extends NodeCommand {

  /** Present if a person reads the output. */
  private @Nullable ItemTable table;

  private @Nullable StoredTransactions stored;

  /** Each new stream repeats a gap, and so does the next delivery. */
  private @Nullable GapJson reportedGap;

  @Option(
      names = "--after",
      paramLabel = "N",
      description =
          "Start after this sequence; 0: everything (default: only new ones, but everything"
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
      description = "Start with the newest N transactions, at most 1000.")
  private @Nullable Long last;

  @Option(
      names = "--newest",
      description = "Start a new subscriber with the next transaction, instead of the oldest.")
  private boolean newest;

  @Option(
      names = "--subscriber",
      paramLabel = "NAME",
      description =
          "Resume at the cursor of subscriber NAME, which the node keeps. The options above are the"
              + " start of a new subscriber.")
  private @Nullable String subscriber;

  @Option(
      names = "--accept",
      paramLabel = "loss",
      description = "With --subscriber: continue after a loss instead of staying suspended.")
  private List<String> accepted = new ArrayList<>();

  @Option(
      names = "--save",
      paramLabel = "DIR",
      converter = PathConverter.class,
      description = "Write each body to DIR/<hash>.")
  private @Nullable Path save;

  @Option(names = "--raw", description = "Write only the bytes of the bodies to standard output.")
  private boolean raw;

  @Option(names = "--lines", description = "With --raw: end each body with a line feed.")
  private boolean lines;

  @Option(
      names = "--content",
      description =
          "Add the content to each line in a pipe. JSON has every byte, as text or as data in"
              + " Base64.")
  private boolean content;

  @Option(
      names = "--envelopes",
      description = "Also show the envelopes of messages, which the command subscribe reads.")
  private boolean envelopes;

  @Option(names = "--no-envelopes", description = "Leave them out, which is the default.")
  private boolean noEnvelopes;

  @Option(names = "--count", paramLabel = "N", description = "Stop after this many transactions.")
  private @Nullable Long count;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Stop after this time, such as 30s or 5m.")
  private @Nullable Duration timeout;

  @Option(
      names = "--progress",
      description = "Print the progress of bodies above 1 MiB on standard error.")
  private boolean progress;

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem, InterruptedException {
    StartOptions.check(after, since, last);
    String usualStart = StartOptions.parameter(subscriber != null, newest, after, since, last);
    UsageException.requireAtLeast("--count", count, 1);
    if (lines && !raw) {
      throw new UsageException("--lines: only with --raw");
    }
    if (!raw && !output.isJson() && StandardStreams.hasViewer(console())) {
      table = new ItemTable(console());
    }
    try (TransferProgress _ = progress ? TransferProgress.start(console(), node()) : null) {
      return new DeliveryPrinter<>(
              console(),
              node(),
              new Transactions(usualStart),
              subscriber,
              after,
              count,
              StartOptions.gate(accepted))
          .run(timeout);
    }
  }

  private final class Transactions implements DeliveryPrinter.Source<DeliveryJson.Row> {

    private final String usualStart;

    Transactions(String usualStart) {
      this.usualStart = usualStart;
    }

    @Override
    public String eventType() {
      return "transaction";
    }

    @Override
    public String idParameter() {
      return "afterHash";
    }

    @Override
    public Start start(NodeClient client) throws CommandFailed, NodeUnreachable, ApiProblem {
      if (since != null || last != null) {

        Instant now = new StoredTransactions(client).now();
        return new Start.ChosenByNode(
            since != null ? "&since=" + since.millis(now) : "&last=" + last);
      }
      return new Start.ChosenByNode(usualStart);
    }

    @Override
    public EventStream open(NodeClient client, String parameters)
        throws NodeUnreachable, ApiProblem {
      String previews = table != null || needsBodies() ? StoredTransactions.PREVIEWS : "";
      String query =
          (parameters
                  + previews
                  + "&gaps=true"
                  + (envelopes && !noEnvelopes ? "&envelopes=true" : ""))
              .substring(1);
      EventStream stream =
          new EventStream(client.deliveries("/api/v1/transactions/stream?" + query));
      boolean isFirst = stored == null;
      if (isFirst && table != null) {
        table.printHeading("VIA");
      }
      stored = new StoredTransactions(client);
      return stream;
    }

    @Override
    public DeliveryJson.Row parse(EventStream.Event event) {
      return event.parse(DeliveryJson.Row.class).value();
    }

    @Override
    public Place placeOf(DeliveryJson.Row row) {
      return Place.of(row.sequence(), row.hash(), row.rewoundAt(), row.retry());
    }

    @Override
    public void show(NodeClient client, DeliveryJson.Row row)
        throws CommandFailed, NodeUnreachable, ApiProblem {
      print(client, row);
    }

    @Override
    public void showGap(GapJson gap) {
      reportGap(gap);
    }
  }

  private void reportGap(@Nullable GapJson gap) {
    if (gap != null && !gap.equals(reportedGap)) {
      reportedGap = gap;
      console()
          .say(
              "transactions after sequence %d may be missing (cause: %s)"
                  .formatted(gap.after(), Cells.text(gap.cause())));
    }
  }

  private boolean needsBodies() {
    return raw || save != null || (content && table == null);
  }

  private void print(NodeClient client, DeliveryJson.Row data)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    TxId id = TxId.parse(data.hash());
    reportGap(data.gap());

    byte[] body = needsBodies() ? Objects.requireNonNull(stored).body(data) : new byte[0];
    if (save != null) {
      new SavedBodies(save).write(id, body);
    }
    if (raw) {
      console().out().write(body, 0, body.length);
      if (lines) {
        console().out().write('\n');
      }
    } else if (table != null) {
      for (ListedItem item : ListedItem.of(data, Objects.requireNonNull(stored))) {
        table.print(item, client);
      }
    } else {
      console().print(output.isJson() ? json(id, data, body) : line(id, data, body));
    }
  }

  private String line(TxId id, DeliveryJson.Row data, byte[] body) {
    String via = data.from().isEmpty() ? "local" : Formats.shortId(data.from());
    return "%d  %s  %d  %s".formatted(data.sequence(), id, data.size(), via)
        + (content ? "  " + PayloadText.line(body, body.length) : "");
  }

  private String json(TxId id, DeliveryJson.Row data, byte[] body) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (isEnvelope(data)) {
      json.put("envelope", true);
    }
    json.put("from", data.from())
        .put("hash", id.hex())
        .put("receivedAt", data.receivedAt())
        .put("sequence", data.sequence())
        .put("size", data.size());
    return PayloadText.json("watch/v1", content ? PayloadText.put(json, body) : json);
  }

  private static boolean isEnvelope(DeliveryJson.Row data) {
    return Objects.requireNonNullElse(data.envelope(), false);
  }
}
