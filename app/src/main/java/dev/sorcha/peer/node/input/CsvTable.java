package dev.sorcha.peer.node.input;

import dev.sorcha.peer.node.input.CsvRows.Row;
import dev.sorcha.peer.node.input.TableInput.FirstRow;
import dev.sorcha.peer.node.input.TableInput.Refused;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The CSV form of a table: a column of keys and a column of values. Cells stay text, so {@code
 * 2,70} and {@code 007} keep their characters. Whatever {@link #cell} writes is read back
 * unchanged.
 */
public final class CsvTable {

  public static final String HEADER = "key,value";

  /** By precedence: a file with semicolons often has decimal commas. */
  private static final String SEPARATORS = "\t;,";

  /** The first line with which Excel is told the separator. */
  private static final Pattern DECLARATION =
      Pattern.compile("(?i)\"?sep=([^\"\\r\\n])\"?[,;\\t ]*+(?=[\\r\\n]|$)");

  private static final Pattern NUMBER =
      Pattern.compile("\\p{Sc}? ?[-+]?[0-9][0-9.,'\\h]*+[\\p{Sc}%]?");

  /** What a spreadsheet would compute, also behind apostrophes. A signed number is harmless. */
  private static final Pattern FORMULA =
      Pattern.compile("(?![-+][0-9]++(?:[.,][0-9]++)?\\z)'*+\\s*+[-+=@]");

  private CsvTable() {}

  /** Formats a cell. An apostrophe keeps a spreadsheet from taking its text for a formula. */
  public static String cell(String text) {
    String inert = FORMULA.matcher(text).lookingAt() ? "'" + text : text;
    boolean isPlain =
        inert.equals(inert.strip()) && inert.chars().allMatch(c -> "\t;,\"\r\n".indexOf(c) < 0);
    return isPlain ? inert : '"' + inert.replace("\"", "\"\"") + '"';
  }

  /** Whether no cell may have this character. */
  public static boolean isForbidden(int character) {
    return (Character.isISOControl(character) && "\t\r\n".indexOf(character) < 0)
        || character == 0xfeff;
  }

  static Map<String, byte[]> parse(String text, FirstRow firstRow) throws Refused {
    Matcher declared = DECLARATION.matcher(text);
    if (declared.lookingAt()) {
      return parse(text.substring(declared.end()), declared.group(1).charAt(0), firstRow);
    }
    String seen = separatorsOfFirstRow(text);
    char likely =
        (char) SEPARATORS.chars().filter(it -> seen.indexOf(it) >= 0).findFirst().orElse(',');
    char earliest = seen.isEmpty() ? likely : seen.charAt(0);
    if (earliest == likely || !fits(text, earliest, firstRow)) {
      return parse(text, likely, firstRow);
    }
    if (fits(text, likely, firstRow)) {
      throw new Refused(
          "%s or %s could separate its columns; begin the file with the line %s or %s"
              .formatted(
                  nameOf(earliest), nameOf(likely), declaration(earliest), declaration(likely)));
    }
    return parse(text, earliest, firstRow);
  }

  /** Returns the separators outside quotes, in the order of their first appearance. */
  private static String separatorsOfFirstRow(String text) {
    StringBuilder seen = new StringBuilder();
    boolean isQuoted = false;
    char previous = ',';
    for (char next : text.stripLeading().toCharArray()) {
      if (next == '"') {
        // A quote within a word, as in 12" pizza, opens nothing.
        isQuoted = !isQuoted && (SEPARATORS + "\" ").indexOf(previous) >= 0;
      } else if (!isQuoted && (next == '\n' || next == '\r')) {
        break;
      } else if (!isQuoted && SEPARATORS.indexOf(next) >= 0 && seen.indexOf("" + next) < 0) {
        seen.append(next);
      }
      previous = next;
    }
    return seen.toString();
  }

  private static boolean fits(String text, char separator, FirstRow firstRow) {
    try {
      parse(text, separator, firstRow == FirstRow.HEADER ? firstRow : FirstRow.VALUES);
      return true;
    } catch (Refused other) {
      return false;
    }
  }

  private static Map<String, byte[]> parse(String text, char separator, FirstRow firstRow)
      throws Refused {
    CsvRows rows = new CsvRows(text, separator);
    Optional<Row> first = rows.next();
    boolean isUnstated = firstRow == FirstRow.UNSTATED;
    boolean hasHeader =
        firstRow == FirstRow.HEADER || (isUnstated && first.filter(CsvTable::isHeader).isPresent());
    if (hasHeader) {
      first = rows.next();
    }
    TableRows table = new TableRows();
    if (first.isEmpty()) {
      return table.values();
    }
    Columns columns = Columns.of(first.get(), separator);
    for (Optional<Row> next = first; next.isPresent(); next = rows.next()) {
      columns.add(next.get(), table);
    }
    if (isUnstated && !hasHeader && beginsWithTitle(table.values())) {
      String doubt =
          table.values().size() == 1
              ? "this may be a header without any rows"
              : "this looks like a header, because all other values are numbers";
      throw new Refused(
          first.get().line(), doubt + "; add --header to skip it, or --no-header to keep it");
    }
    return table.values();
  }

  private static boolean isHeader(Row row) {
    List<String> titles = row.cells().stream().filter(it -> !it.isEmpty()).toList();
    return String.join(",", titles).equalsIgnoreCase(HEADER);
  }

  private static boolean beginsWithTitle(Map<String, byte[]> values) {
    List<String> texts =
        values.values().stream().map(it -> new String(it, StandardCharsets.UTF_8)).toList();
    List<String> others = texts.stream().skip(1).filter(it -> !it.isEmpty()).toList();
    return texts.getFirst().codePoints().anyMatch(Character::isLetter)
        && (texts.size() == 1 || !others.isEmpty())
        && others.stream().allMatch(NUMBER.asMatchPredicate());
  }

  /** The two columns that the first row uses. All others must be empty. */
  private record Columns(int key, int value, char separator) {

    static Columns of(Row first, char separator) {
      int[] used =
          IntStream.range(0, first.cells().size())
              .filter(column -> !first.cells().get(column).isEmpty())
              .toArray();
      return new Columns(used[0], used.length > 1 ? used[1] : used[0] + 1, separator);
    }

    void add(Row row, TableRows table) throws Refused {
      List<String> cells = row.cells();
      if (cells.size() <= value) {
        throw new Refused(
            row.line(),
            "a column is missing (expected: a key and a value, separated by %s)"
                .formatted(nameOf(separator)));
      }
      for (int column = 0; column < cells.size(); column++) {
        if (column != key && column != value && !cells.get(column).isEmpty()) {
          throw new Refused(
              row.line(),
              "column %d has %s (expected: only a key and a value; put quotes around a cell that contains %s)"
                  .formatted(column + 1, TableRows.quoted(cells.get(column)), nameOf(separator)));
        }
      }
      table.add(
          row.line(),
          textOf(cells.get(key)),
          textOf(cells.get(value)).getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Removes the apostrophe that {@link #cell} adds. */
  private static String textOf(String cell) {
    return cell.startsWith("'") && FORMULA.matcher(cell).lookingAt() ? cell.substring(1) : cell;
  }

  private static String declaration(char separator) {
    return separator == '\t' ? "sep= followed by a tab" : "sep=" + separator;
  }

  private static String nameOf(char separator) {
    return switch (separator) {
      case ',' -> "a comma";
      case ';' -> "a semicolon";
      case '\t' -> "a tab";
      default -> TableRows.quoted(String.valueOf(separator));
    };
  }
}
