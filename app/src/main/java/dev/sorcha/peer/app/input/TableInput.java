package dev.sorcha.peer.app.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A table of values in a file of JSON or CSV, as people and spreadsheets save them. The file is
 * read once, as a stream, and only the table takes memory.
 *
 * @param values in the order of the file; empty if it has none
 * @param version present if the file is the listing of a node's table
 * @param defect why such a listing is not the whole table
 * @param warnings about entries that are valid, but are seldom meant
 */
public record TableInput(
    Map<String, byte[]> values,
    OptionalLong version,
    Optional<String> defect,
    List<String> warnings) {

  /** The remedy for most doubts. */
  static final String NAME_COLUMNS = "name the columns with --key-column and --value-column";

  /** What the user has said about the place of the keys and values. */
  public sealed interface Layout {}

  /** The file has nothing but keys and values, and this is what the first row of CSV is. */
  public enum FirstRow implements Layout {
    HEADER,
    VALUES,
    /** A header if it reads {@code key,value}. Another row that looks like one is refused. */
    UNSTATED
  }

  /**
   * The names of two columns of CSV, or of two members of each record of JSON.
   *
   * @param key empty for a JSON object of records whose names are the keys
   */
  public record Names(Optional<String> key, String value) implements Layout {}

  /** The file is not a table. The message names the cause, and its line if it has one. */
  public static final class Refused extends IOException {

    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }

    Refused(long line, String message) {
      this("line " + line + ": " + message);
    }
  }

  /**
   * Reads a file to its end.
   *
   * @param name its extension decides between JSON and CSV, and otherwise its first character does
   * @param encoding that of a file without a byte order mark
   * @throws Refused if it is not a table, or could be read in more than one way
   */
  public static TableInput read(InputStream in, String name, Layout layout, Charset encoding)
      throws IOException {
    TableText text = TableText.open(in, encoding);
    if (text.start().isBlank() && text.isShort()) {
      // A command that has failed before a pipe leaves this, so no option makes it a table.
      throw new Refused("it is empty (expected: JSON or CSV)");
    }
    return isJson(name, text.start().stripLeading())
        ? JsonTable.parse(text, layout)
        : CsvTable.parse(text, layout);
  }

  private static boolean isJson(String name, String start) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (lower.endsWith(".csv") || lower.endsWith(".tsv")) {
      return false;
    }
    return lower.endsWith(".json") || start.startsWith("{") || start.startsWith("[");
  }
}
