package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.CsvRows.Row;
import dev.sorcha.peer.app.input.TableInput.FirstRow;
import dev.sorcha.peer.app.input.TableInput.Layout;
import dev.sorcha.peer.app.input.TableInput.Names;
import dev.sorcha.peer.app.input.TableInput.Refused;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a table from CSV. The first rows settle its columns, and the others must fit them. */
final class CsvTable {

  /** The first line with which Excel is told the separator. */
  private static final Pattern DECLARATION =
      Pattern.compile("(?i)\"?sep=([^\"\\r\\n])\"?[,;\\t ]*+(?=[\\r\\n]|$)");

  private CsvTable() {}

  static TableInput parse(TableText text, Layout layout) throws IOException {
    Optional<Character> declared = Optional.empty();
    Matcher declaration = DECLARATION.matcher(text.start());
    if (declaration.lookingAt()) {
      declared = Optional.of(declaration.group(1).charAt(0));
      text.dropStart(declaration.end());
    }
    CsvColumns columns =
        switch (layout) {
          case Names names -> NamedColumns.find(text, declared, names);
          case FirstRow firstRow -> TwoColumns.find(text, declared, firstRow);
        };
    TableRows table = new TableRows();
    CsvRows rows = new CsvRows(text, columns.separator());
    for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) {
      if (columns.isEntry(row.get())) {
        add(row.get(), columns, table);
      }
    }
    return table.input();
  }

  private static void add(Row row, CsvColumns columns, TableRows table) throws Refused {
    List<String> cells = row.cells();
    if (cells.size() <= Math.max(columns.key(), columns.value())) {
      throw new Refused(
          row.line(),
          "a column is missing (expected: a key and a value, separated by %s); delete the line if it is a heading or a note"
              .formatted(CsvSeparator.nameOf(columns.separator())));
    }
    String value = CsvCells.textOf(row.line(), cells.get(columns.value()));
    if (cells.get(columns.key()).isEmpty()) {
      throw new Refused(
          row.line(),
          "the value %s has no key; if this row is a total, delete it"
              .formatted(TableRows.quoted(value)));
    }
    table.add(
        row.line(),
        CsvCells.keyOf(row.line(), cells.get(columns.key())),
        value.getBytes(StandardCharsets.UTF_8));
  }
}
