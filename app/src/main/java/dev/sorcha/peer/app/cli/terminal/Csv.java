package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Rows for spreadsheets (RFC 4180): a heading, then the values as the node sent them, times in Unix
 * milliseconds.
 *
 * <p>An apostrophe precedes text that a spreadsheet would take for a formula: some of it comes from
 * peers.
 */
public final class Csv {

  private Csv() {}

  /**
   * Returns a heading and a line for each document.
   *
   * @param columns names of components of the record type
   */
  public static <T> List<String> lines(
      Class<T> type, List<String> columns, List<Document<T>> rows) {
    List<String> components =
        Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName).toList();
    if (!components.containsAll(columns)) {
      throw new IllegalArgumentException(type.getName() + " lacks one of the columns " + columns);
    }
    return lines(columns, rows.stream().map(Document::json).toList());
  }

  /** Returns a heading and a line for each object, without line ends. */
  public static List<String> lines(List<String> columns, Iterable<JsonNode> rows) {
    List<String> lines = new ArrayList<>();
    lines.add(String.join(",", columns));
    for (JsonNode row : rows) {
      List<String> cells = new ArrayList<>();
      for (String column : columns) {
        cells.add(cell(row.path(column)));
      }
      lines.add(String.join(",", cells));
    }
    return lines;
  }

  private static String cell(JsonNode value) {
    if (value.isNull() || value.isMissingNode()) {
      return "";
    }
    if (!value.isString()) {
      return quoted(CliJson.text(value));
    }
    String text = Formats.sanitize(value.asString(""), 1_000);
    return quoted(!text.isEmpty() && "=+-@".indexOf(text.charAt(0)) >= 0 ? "'" + text : text);
  }

  private static String quoted(String text) {
    return text.indexOf(',') < 0 && text.indexOf('"') < 0
        ? text
        : "\"" + text.replace("\"", "\"\"") + "\"";
  }
}
