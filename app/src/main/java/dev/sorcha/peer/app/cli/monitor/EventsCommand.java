package dev.sorcha.peer.app.cli.monitor;

import dev.sorcha.peer.api.model.EventJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.client.OptionalDetails;
import dev.sorcha.peer.app.cli.command.NodeCommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.http.EventStream;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.terminal.OutputPipe;
import dev.sorcha.peer.app.cli.terminal.StandardStreams;
import dev.sorcha.peer.base.facts.LoggedEvent;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows a node's event log. */
@Command(
    name = "events",
    description = "Show a node's event log: peers, state changes, errors, actions.",
    footerHeading = "%nExamples%n",
    footer = {
      "  sorcha-peer events -f                        the newest events, then new ones until ^C",
      "  sorcha-peer events --kind error --limit 20   the 20 newest errors",
      "  sorcha-peer events --output json | jq .      one line of JSON per event",
      "",
      "A node keeps its newest 10,000 events across restarts. It counts transactions in one event"
          + " per ten seconds, and keeps at most 50 events per code in that time.",
      "",
      "A terminal shows sentences, and those counts only with --kind transaction. A pipe gets every"
          + " event with its code and fields."
    })
public final class EventsCommand extends NodeCommand {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MM-dd HH:mm:ss", Locale.ROOT);
  private static final int MAX_VALUE = 200;

  @Option(
      names = {"-f", "--follow"},
      description = "Then show new events until ^C.")
  private boolean follow;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description = "Show only events of this kind: ${COMPLETION-CANDIDATES}.")
  private @Nullable Kind kind;

  @Option(
      names = "--severity",
      paramLabel = "info|warning|critical",
      description = "Show only events of this severity.")
  private @Nullable Severity severity;

  @Option(names = "--code", paramLabel = "CODE", description = "Show only events with this code.")
  private String code = "";

  @Option(
      names = "--limit",
      paramLabel = "NUMBER",
      description = "Number of newest events, 1..1000 (default: 50).")
  private int limit = 50;

  @Mixin private TextOutput output = new TextOutput();

  private boolean showsNames;

  /** Subject of an event. */
  private enum Kind {
    CONNECTED,
    DISCONNECTED,
    TRANSACTION,
    DISCOVERY,
    ERROR,
    STATE,
    HEALTH,
    ACTION;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Severity of an event. */
  private enum Severity {
    INFO,
    WARNING,
    CRITICAL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Override
  protected int run() throws CommandFailed, NodeUnreachable, ApiProblem {
    String filter =
        (kind == null ? "" : "&kind=" + kind)
            + (severity == null ? "" : "&severity=" + severity)
            + ofCode()
            + (kind == null && code.isEmpty() && !output.isJson() ? routineFilter(console()) : "");
    if (limit < 1 || limit > 1_000) {
      throw new CommandFailed(ExitCode.USAGE, "--limit: " + limit + " (expected: 1..1000)");
    }
    NodeClient client = client();
    showsNames = !output.isJson() && OptionalDetails.showsNames(client, console());
    Document<EventJson.Page> response =
        client.get("/api/v1/events?limit=" + limit + filter, EventJson.Page.class);
    response.elements("events", LoggedEvent.class).forEach(this::print);
    EventJson.Page page = response.value();
    if (follow) {
      follow(client, page.newest(), filter);
    } else if (page.events().isEmpty()) {
      console().say("no event matches");
    }
    return ExitCode.OK;
  }

  private String ofCode() throws CommandFailed {
    if (!code.matches("[a-z.-]{0,40}")) {
      throw new CommandFailed(
          ExitCode.USAGE,
          "--code: '" + Formats.sanitize(code, 40) + "' (expected: a-z, '.' and '-')");
    }
    return code.isEmpty() ? "" : "&code=" + code;
  }

  /** Prints new events until the node stops or the reader of the output is gone. */
  private void follow(NodeClient client, long after, String filter)
      throws NodeUnreachable, ApiProblem {
    AtomicBoolean outputClosed = new AtomicBoolean(console().out().checkError());
    if (outputClosed.get()) {
      return;
    }
    Thread reader =
        OutputPipe.whenClosed(() -> {
          outputClosed.set(true);
          client.close();
        });
    try (EventStream events =
        new EventStream(client.stream("/api/v1/events/stream?after=" + after + filter))) {
      Optional<EventStream.Event> event = events.next();
      while (event.isPresent()) {
        print(event.get().parse(LoggedEvent.class));
        if (console().out().checkError()) {
          return;
        }
        event = events.next();
      }
      if (!outputClosed.get()) {
        console().say("the node has ended the stream");
      }
    } catch (IOException broken) {
      if (!outputClosed.get()) {
        throw new NodeUnreachable(
            "the connection to the node was lost: " + broken.getMessage(), false, broken);
      }
    } catch (NodeUnreachable gone) {
      if (!outputClosed.get()) {
        throw gone;
      }
    } finally {
      reader.interrupt();
    }
  }

  private void print(Document<LoggedEvent> event) {
    console().print(output.isJson() ? event : line(event.value(), console(), showsNames));
  }

  /** In a terminal, the ten-second totals of transactions would bury all other events. */
  static String routineFilter(Console console) {
    return isForPeople(console) ? "&without=transactions" : "";
  }

  /** Formats an event as one line: a sentence in a terminal, and otherwise its fields. */
  static String line(LoggedEvent event, Console console, boolean showsNames) {
    if (!isForPeople(console) || event.text().isEmpty()) {
      return fields(event, showsNames);
    }
    return String.format(
        Locale.ROOT,
        "%s  %-8s  %s",
        TIME.format(Instant.ofEpochMilli(event.at()).atZone(ZoneId.systemDefault())),
        FindingRows.text(event.severity()),
        FindingRows.text(event.text()));
  }

  private static boolean isForPeople(Console console) {
    return console.colour() || StandardStreams.writesTerminal(console);
  }

  private static String fields(LoggedEvent event, boolean showsNames) {
    Map<String, String> named = event.fields();
    Instant at = Instant.ofEpochMilli(event.at());
    List<String> fields = new ArrayList<>();
    named.forEach((key, value) -> {
      if (key.equals("peer")
          || (key.equals("target")
              && showsNames
              && (named.containsKey("peerName") || named.containsKey("claimedName")))) {
        fields.add(key + "=" + peer(showsNames ? named : Map.of(), value));
      } else if (!key.equals("peerName") && !key.equals("claimedName")) {
        fields.add(Formats.sanitize(key, 40) + "=" + value(key, value));
      }
    });
    return String.format(
        Locale.ROOT,
        "%s  %-8s  %-22s %s",
        TIME.format(at.atZone(ZoneId.systemDefault())),
        FindingRows.text(event.severity()),
        FindingRows.text(event.code()),
        // The remedy is as long again, and 'health' prints it.
        FindingRows.text(event.code()).equals("finding-raised")
            ? FindingRows.text(named.get("code")) + ": " + FindingRows.text(named.get("cause"))
            : String.join("  ", fields));
  }

  private static String peer(Map<String, String> fields, String id) {
    String certified = fields.get("peerName");
    return certified != null
        ? Cells.peer(certified, true, id)
        : Cells.peer(fields.getOrDefault("claimedName", ""), false, id);
  }

  /** Shortens IDs, as in every line of text. */
  private static String value(String key, String value) {
    return key.equals("tx")
        ? Formats.sanitize(Formats.shortId(value), 10)
        : Formats.sanitize(value, MAX_VALUE);
  }
}
