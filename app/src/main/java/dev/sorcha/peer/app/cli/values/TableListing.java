package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.command.ListFormat;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Csv;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.topics.MessageText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** All pages of a node's list of tables. */
record TableListing(Document<ValueJson.TableList> document) {

  private static final List<String> COLUMNS =
      List.of("TOPIC", "ORIGIN", "KEYS", "SIZE", "CONFIRMED", "STATE", "ROLE", "VERSION");

  private static final List<String> CSV_COLUMNS =
      List.of("topic", "origin", "version", "complete", "confirmedAt", "keys", "bytes", "role");

  /** Far more than a node can have. */
  private static final int MAX_PAGES = 1_000;

  static TableListing fetch(ValueClient node) throws CommandFailed, NodeUnreachable, ApiProblem {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    ArrayNode tables = all.arrayNode();
    String next = null;
    for (int pages = 0; pages < MAX_PAGES; pages++) {
      JsonNode page = node.tables(next).json();
      page.path("tables").forEach(tables::add);
      if (!page.hasNonNull("next")) {
        page.properties().forEach(member -> all.set(member.getKey(), member.getValue()));
        return new TableListing(Document.of(all.set("tables", tables), ValueJson.TableList.class));
      }
      next = page.path("next").asString("");
    }
    throw new CommandFailed(ExitCode.FAILED, "the node's list of tables does not end");
  }

  void print(ListFormat format, Console console, Instant now) {
    ValueJson.TableList list = document.value();
    switch (format) {
      case JSON -> console.print(document);
      case CSV ->
          Csv.lines(CSV_COLUMNS, list.tables().stream().map(TableListing::csvRow).toList())
              .forEach(console::print);
      case TABLE -> {
        if (!list.tables().isEmpty()) {
          Formats.table(COLUMNS, list.tables(), row -> cells(row, now)).forEach(console::print);
        }
      }
    }
  }

  /** Returns what the user should do, if anything. */
  Optional<String> advice() {
    ValueJson.TableList list = document.value();
    if (list.patterns().isEmpty()) {
      return Optional.of(
          "the node keeps no tables that you may read: name their topics in the setting"
              + " Topics.Values, or start it with --values TOPIC");
    }
    if (list.tables().isEmpty() && !list.unreceived().isEmpty()) {
      return Optional.of(
          "this leaf has no right to receive %s; on the authority, run 'sorcha-peer network rights NAME --add-receive TOPIC'"
              .formatted(Cells.text(String.join(", ", list.unreceived()))));
    }
    if (list.tables().isEmpty()) {
      return Optional.of(
          "the node has no table in %s yet; 'sorcha-peer values replace TOPIC FILE' publishes one"
              .formatted(Cells.text(String.join(", ", list.patterns()))));
    }
    return list.tables().stream().anyMatch(row -> row.role().equals("paused"))
        ? Optional.of(
            "a paused table is not published; 'sorcha-peer health' says what it waits for")
        : Optional.empty();
  }

  /** An ID is not shortened, because {@code --origin} needs all of it. */
  private static String originOf(ValueJson.TableRow row) {
    return row.origin().name().isEmpty()
        ? Cells.text(row.origin().id())
        : MessageText.member(row.origin());
  }

  private static JsonNode csvRow(ValueJson.TableRow row) {
    return CliJson.object(row).put("origin", originOf(row));
  }

  private static List<String> cells(ValueJson.TableRow row, Instant now) {
    return List.of(
        Cells.text(row.topic()),
        originOf(row),
        Long.toString(row.keys()),
        Formats.size(row.bytes()),
        Cells.relative(row.confirmedAt(), now),
        ShownTable.completeness(row.complete()),
        Cells.text(row.role()),
        Long.toString(row.version()));
  }
}
