package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.CsvRows.Row;
import dev.sorcha.peer.app.input.TableInput.FirstRow;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the separator of a file with two columns in its first rows, and refuses to guess. */
final class CsvSeparator {

  /** By precedence: a file with semicolons often has decimal commas. */
  private static final String USUAL = "\t;,";

  /** As in {@code tea|2,70}. One such line is enough for a doubt. */
  private static final Pattern DECIMAL_AFTER_SEPARATOR =
      Pattern.compile("[^\",]*[;|\\t][^\",\\p{L}0-9;|\\t]*+[0-9][0-9.' ]*+,[0-9]");

  /** As in {@code tea 2,70}, which could also be the key {@code tea 2}. */
  private static final Pattern DECIMAL_AFTER_WORD =
      Pattern.compile("[^\",]*[\\h:=]\\p{Sc}?-?[0-9][0-9.]*+,[0-9]{1,3}+(?![0-9.])");

  /** As in {@code Tea, green|2.70}, or with aligned columns. */
  private static final Pattern NUMBER_IN_LAST_COLUMN =
      Pattern.compile("[^\"]*[^\",\\h](?:\\h*+\\|\\h*+|\\h{2,}+)" + CsvFirstRow.NUMBER.pattern());

  private CsvSeparator() {}

  /** What one separator makes of the first rows. */
  private record Trial(char separator, Optional<Row> header, List<Row> rows) {

    static Trial of(TableText text, char separator, FirstRow firstRow) {
      List<Row> rows = CsvRows.sample(text, separator);
      return CsvFirstRow.isSkipped(rows, firstRow)
          ? new Trial(separator, Optional.of(rows.getFirst()), rows.subList(1, rows.size()))
          : new Trial(separator, Optional.empty(), rows);
    }

    long splitRows() {
      return rows.stream().filter(Row::isSplit).count();
    }

    boolean splitsAll() {
      return splitRows() == rows.size();
    }

    List<String> keys() {
      return rows.stream().map(row -> row.filled().getFirst()).toList();
    }
  }

  static char of(TableText text, FirstRow firstRow) throws Refused {
    List<String> lines = text.unreadStart().lines().toList();
    List<Trial> trials = USUAL.chars().mapToObj(it -> Trial.of(text, (char) it, firstRow)).toList();
    List<Trial> byHeader =
        trials.stream()
            .filter(it -> it.header().filter(row -> CsvFirstRow.isHeader(row, text)).isPresent())
            .filter(Trial::splitsAll)
            .toList();
    boolean isShownByHeader = byHeader.size() == 1;
    Trial best = isShownByHeader ? byHeader.getFirst() : byRows(trials);
    if (!isShownByHeader && Trial.of(text, '|', firstRow).splitRows() > best.splitRows()) {
      // Values often contain this character, so it is never assumed.
      throw new Refused(
          "'|' seems to separate its columns; %s, or begin the file with the line sep=|"
              .formatted(TableInput.NAME_COLUMNS));
    }
    if (best.separator() == ',') {
      requireNoDecimalCommas(best.rows(), lines, isShownByHeader);
    }
    return best.separator();
  }

  private static Trial byRows(List<Trial> trials) throws Refused {
    long most = trials.stream().mapToLong(Trial::splitRows).max().orElseThrow();
    if (most == 0) {
      return trials.getLast();
    }
    Trial best = trials.stream().filter(it -> it.splitRows() == most).findFirst().orElseThrow();
    for (Trial other : trials) {
      if (other.separator() == best.separator()
          || other.splitRows() == 0
          || best.keys().getFirst().indexOf(other.separator()) < 0) {
        continue;
      }
      if (USUAL.indexOf(other.separator()) < USUAL.indexOf(best.separator())) {
        // A row lacks the likelier separator, and reading the file will name it.
        return other;
      }
      if (other.splitRows() == most && other.splitsAll() && isRival(other, best)) {
        throw new Refused(
            "%s or %s could separate its columns; %s, or begin the file with the line %s or %s"
                .formatted(
                    nameOf(other.separator()),
                    nameOf(best.separator()),
                    TableInput.NAME_COLUMNS,
                    declaration(other.separator()),
                    declaration(best.separator())));
      }
    }
    return best;
  }

  /** Whether a separator that is in every row, and in the first key, could be the real one. */
  private static boolean isRival(Trial other, Trial best) {
    if (other.rows().stream().allMatch(row -> row.filled().size() <= 2)) {
      return true;
    }
    // It would give further columns. Tabs, and prices such as "Tea, green;2,70", are still clear.
    boolean arePrices =
        best.keys().stream().allMatch(key -> key.replace(", ", "").indexOf(',') < 0)
            && best.rows().stream().allMatch(row -> CsvFirstRow.isNumber(row.filled().getLast()));
    return best.separator() != '\t'
        && !arePrices
        && best.keys().stream().allMatch(key -> key.indexOf(other.separator()) >= 0);
  }

  private static void requireNoDecimalCommas(
      List<Row> rows, List<String> lines, boolean isShownByHeader) throws Refused {
    List<Row> split = rows.stream().filter(Row::isSplit).toList();
    long suspects = 0;
    for (Row row : split) {
      String line = lines.get((int) row.line() - 1).strip();
      // No key is that long, and the patterns would be slow.
      if (line.length() > 2_048) {
        continue;
      }
      if (DECIMAL_AFTER_SEPARATOR.matcher(line).lookingAt()) {
        throw doubt(row, line);
      }
      if (!isShownByHeader
          && (DECIMAL_AFTER_WORD.matcher(line).lookingAt()
              || NUMBER_IN_LAST_COLUMN.matcher(line).matches())
          && ++suspects == split.size()) {
        throw doubt(split.getFirst(), lines.get((int) split.getFirst().line() - 1));
      }
    }
  }

  private static Refused doubt(Row row, String line) {
    return new Refused(
        row.line(),
        "the comma in %s may be part of a number or a name; %s, or begin the file with a line that names its separator, such as sep=| or sep=,"
            .formatted(TableRows.quoted(line), TableInput.NAME_COLUMNS));
  }

  private static String declaration(char separator) {
    return separator == '\t' ? "sep= followed by a tab" : "sep=" + separator;
  }

  static String nameOf(char separator) {
    return switch (separator) {
      case ',' -> "a comma";
      case ';' -> "a semicolon";
      case '\t' -> "a tab";
      default -> TableRows.quoted(String.valueOf(separator));
    };
  }
}
