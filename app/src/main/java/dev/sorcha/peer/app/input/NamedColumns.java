package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.CsvRows.Row;
import dev.sorcha.peer.app.input.TableInput.Names;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The columns that the user has named. The header is the first row with both names, and the
 * separator is the one that sets them apart.
 *
 * @param width the number of cells that a row may have, if those beyond the header are empty
 */
record NamedColumns(
    char separator, Row header, String keyName, String valueName, int key, int value, int width)
    implements CsvColumns {

  private static final List<Character> SEPARATORS = List.of('\t', ';', ',', '|');

  /** Another separator and a whole number, such as the end of {@code tea;2}. */
  private static final Pattern ENDS_IN_A_CELL = Pattern.compile("[;|\\t]\\h?[0-9]++$");

  private static final int MAX_SHOWN_NAMES = 20;

  static NamedColumns find(TableText text, Optional<Character> declared, Names names)
      throws Refused {
    String key =
        names.key().orElseThrow(() -> new Refused("CSV needs --key-column with --value-column"));
    List<NamedColumns> found = new ArrayList<>();
    List<Row> rows = new ArrayList<>();
    for (char separator : declared.map(List::of).orElse(SEPARATORS)) {
      List<Row> sample = CsvRows.sample(text, separator);
      rows.addAll(sample);
      for (int at = 0; at < sample.size(); at++) {
        Row row = sample.get(at);
        if (has(row, key) && has(row, names.value())) {
          // Some programs end each row but the header with a separator.
          boolean isPadded =
              at + 1 < sample.size()
                  && sample.stream()
                      .skip(at + 1L)
                      .allMatch(it ->
                          it.cells().size() == row.cells().size() + 1
                              && it.cells().getLast().isEmpty());
          int valueColumn = columnOf(row, names.value());
          // A comma in a cell of every row would look the same, if the last column is empty.
          boolean isClear = separator != ',' || valueColumn == row.cells().size() - 1;
          int width = row.cells().size() + (isPadded && isClear ? 1 : 0);
          found.add(
              new NamedColumns(
                  separator, row, key, names.value(), columnOf(row, key), valueColumn, width));
          break;
        }
      }
    }
    return found.stream()
        .min(Comparator.comparingLong(it -> it.header().line()))
        .orElseThrow(() -> noHeader(rows, key, names.value()));
  }

  private static boolean has(Row row, String name) {
    return row.cells().stream().anyMatch(cell -> isNamed(cell, name));
  }

  /** A title may be wrapped within its cell. */
  private static boolean isNamed(String cell, String name) {
    return CsvCells.trimmed(cell.replace("\r\n", " ").replace('\n', ' '))
        .equalsIgnoreCase(CsvCells.trimmed(name));
  }

  private static int columnOf(Row header, String name) throws Refused {
    int[] columns =
        IntStream.range(0, header.cells().size())
            .filter(column -> isNamed(header.cell(column), name))
            .toArray();
    if (columns.length > 1) {
      throw new Refused(
          header.line(),
          "columns %d and %d are both called %s; rename one of them"
              .formatted(columns[0] + 1, columns[1] + 1, TableRows.quoted(name)));
    }
    return columns[0];
  }

  /** Shows the likeliest header: a row with one of the names, or else the first of the widest. */
  private static Refused noHeader(List<Row> rows, String key, String value) {
    String likeliest =
        rows.stream()
            .min(
                Comparator.comparing((Row row) -> !has(row, key) && !has(row, value))
                    .thenComparingInt(row -> -row.filled().size())
                    .thenComparingLong(Row::line))
            .map(row ->
                row.filled().stream()
                    .limit(MAX_SHOWN_NAMES)
                    .map(TableRows::quoted)
                    .collect(Collectors.joining(", ", "; line " + row.line() + " has ", "")))
            .orElse("");
    return new Refused(
        "none of its first rows has both %s and %s%s"
            .formatted(TableRows.quoted(key), TableRows.quoted(value), likeliest));
  }

  @Override
  public boolean isEntry(Row row) throws Refused {
    if (row.line() <= header.line() || isRepeatedHeader(row)) {
      return false;
    }
    boolean isTooLong = row.cells().size() > width || !row.cell(header.cells().size()).isEmpty();
    if (isTooLong && !hasOnlyANoteBeyond(row)) {
      throw new Refused(
          row.line(),
          "the row has %d cells, but the header has %d; put quotes around a cell that contains %s"
              .formatted(
                  row.cells().size(), header.cells().size(), CsvSeparator.nameOf(separator)));
    }
    if (row.cell(key).isEmpty() && row.cell(value).isEmpty()) {
      return false;
    }
    requireCellsInPlace(row);
    return true;
  }

  /** A list may repeat its header on each page, but a later part may also have other columns. */
  private boolean isRepeatedHeader(Row row) throws Refused {
    if (isNamed(row.cell(key), keyName) && isNamed(row.cell(value), valueName)) {
      return true;
    }
    if (!CsvFirstRow.isNumber(row.cell(value)) && has(row, keyName) && has(row, valueName)) {
      throw new Refused(
          row.line(),
          "this header has other columns than that in line %d; give all rows the same columns"
              .formatted(header.line()));
    }
    return false;
  }

  /**
   * Refuses a row that is valid CSV, but in which another cell may have taken the value's place.
   */
  private void requireCellsInPlace(Row row) throws Refused {
    int size = row.cells().size();
    int last = Math.max(key, value);
    // A missing cell moves the value only if another column precedes it.
    if (last > 1 && size > last && size <= header.cells().lastIndexOf(header.filled().getLast())) {
      throw new Refused(
          row.line(),
          "the row has %d cells, but the header has %d; write the separators of empty cells too"
              .formatted(size, header.cells().size()));
    }
    if (row.cells().stream().anyMatch(it -> it.indexOf(separator) == 0 && it.contains("\n"))) {
      throw new Refused(
          row.line(), "a lone quote joins this row to the next; replace each ditto mark by text");
    }
    if (separator == ','
        && ENDS_IN_A_CELL.matcher(row.cell(key)).find()
        && CsvFirstRow.isNumber(row.cell(value))) {
      throw new Refused(
          row.line(),
          "the comma after %s may be a decimal one; use the same separator as in the header"
              .formatted(TableRows.quoted(row.cell(key))));
    }
  }

  /** A separator within a cell also makes a row too long, and moves the following cells. */
  private boolean hasOnlyANoteBeyond(Row row) {
    String next = row.cell(value + 1);
    return value == header.cells().size() - 1
        && CsvFirstRow.isNumber(row.cell(value))
        && (next.isEmpty() || (Character.isLetter(next.charAt(0)) && !CsvFirstRow.isNumber(next)));
  }
}
