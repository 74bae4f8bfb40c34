package dev.sorcha.peer.node.input;

import dev.sorcha.peer.node.input.CsvRows.Row;
import dev.sorcha.peer.node.input.TableInput.Names;
import dev.sorcha.peer.node.input.TableInput.Refused;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The columns that the user has named. The header is the first row with both names, and the
 * separator is the one that sets them apart.
 *
 * @param width the number of cells that a row may have, if those beyond the header are empty
 */
record NamedColumns(char separator, Row header, int key, int value, int width)
    implements CsvColumns {

  private static final List<Character> SEPARATORS = List.of('\t', ';', ',', '|');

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
          found.add(new NamedColumns(separator, row, columnOf(row, key), valueColumn, width));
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
    if (row.line() <= header.line()
        || (row.cell(key).equals(header.cell(key)) && row.cell(value).equals(header.cell(value)))) {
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
    return !row.cell(key).isEmpty() || !row.cell(value).isEmpty();
  }

  /** A separator within a cell also makes a row too long, and moves the following cells. */
  private boolean hasOnlyANoteBeyond(Row row) {
    String next = row.cell(value + 1);
    return value == header.cells().size() - 1
        && CsvFirstRow.isNumber(row.cell(value))
        && (next.isEmpty() || (Character.isLetter(next.charAt(0)) && !CsvFirstRow.isNumber(next)));
  }
}
