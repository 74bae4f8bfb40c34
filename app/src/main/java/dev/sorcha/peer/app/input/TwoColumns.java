package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.CsvRows.Row;
import dev.sorcha.peer.app.input.TableInput.FirstRow;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The columns that the first entries use. All others must be empty.
 *
 * @param headerLine 0 if there is no header
 */
record TwoColumns(char separator, long headerLine, int key, int value) implements CsvColumns {

  static TwoColumns find(TableText text, Optional<Character> declared, FirstRow firstRow)
      throws Refused {
    char separator = declared.isPresent() ? declared.get() : CsvSeparator.of(text, firstRow);
    List<Row> sample = CsvRows.sample(text, separator);
    if (sample.isEmpty() && !text.isShort()) {
      throw new Refused("it does not begin with a row of CSV");
    }
    List<Row> entries = CsvFirstRow.entries(sample, firstRow, text);
    long headerLine = entries.size() < sample.size() ? sample.getFirst().line() : 0;
    int[] used =
        entries.stream()
            .filter(row -> row.filled().size() > 1)
            .findFirst()
            .or(() -> entries.stream().findFirst())
            .map(row ->
                IntStream.range(0, row.cells().size())
                    .filter(column -> !row.cell(column).isEmpty())
                    .toArray())
            .orElse(new int[] {0});
    return new TwoColumns(separator, headerLine, used[0], used.length > 1 ? used[1] : used[0] + 1);
  }

  @Override
  public boolean isEntry(Row row) throws Refused {
    if (row.line() <= headerLine) {
      return false;
    }
    for (int column = 0; column < row.cells().size(); column++) {
      if (column != key && column != value && !row.cell(column).isEmpty()) {
        throw new Refused(
            row.line(),
            "column %d has %s (expected: only a key and a value); %s, or put quotes around a cell that contains %s"
                .formatted(
                    column + 1,
                    TableRows.quoted(row.cell(column)),
                    TableInput.NAME_COLUMNS,
                    CsvSeparator.nameOf(separator)));
      }
    }
    return true;
  }
}
