package dev.sorcha.peer.app.input;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.FieldModifier;
import dev.sorcha.peer.app.input.TableInput.Refused;
import dev.sorcha.peer.values.Entry;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rows of CSV (RFC 4180) that are not empty, without the spaces outside quotes. */
final class CsvRows {

  /** The widest sheet of Excel. */
  private static final int MAX_COLUMNS = 16_384;

  /** The largest value with all its quotes doubled, and as much again. */
  private static final int MAX_ROW_CHARS = 4 * Entry.MAX_VALUE_BYTES;

  private static final int MAX_SAMPLE_ROWS = 1_000;

  private static final Pattern LINE_OF_ERROR = Pattern.compile("starting at line ([0-9]+)");

  private static final FieldModifier TRIM =
      new FieldModifier() {
        @Override
        public String modify(long line, int column, boolean isQuoted, String cell) {
          return isQuoted ? cell : CsvCells.trimmed(cell);
        }
      };

  /**
   * The cells of a row.
   *
   * @param line where it begins, from 1
   */
  record Row(long line, List<String> cells) {

    /** Returns a cell, which is empty beyond the end of the row. */
    String cell(int column) {
      return column < cells.size() ? cells.get(column) : "";
    }

    /** Returns the cells that are not empty, of which there is at least one. */
    List<String> filled() {
      return cells.stream().filter(cell -> !cell.isEmpty()).toList();
    }

    boolean isSplit() {
      return cells.size() > 1;
    }
  }

  private final Iterator<CsvRecord> records;
  private long lastLine;

  CsvRows(Reader text, char separator) {
    this(text, separator, false);
  }

  private CsvRows(Reader text, char separator, boolean mayEndInQuotes) {
    records =
        CsvReader.builder()
            .fieldSeparator(separator)
            // It has no comments, but the separator must differ from their character.
            .commentCharacter('\0')
            .trimWhitespacesAroundQuotes(true)
            .allowUnclosedQuote(mayEndInQuotes)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .maxBufferSize(MAX_ROW_CHARS)
            .build(
                CsvRecordHandler.of(row ->
                    row.maxFields(MAX_COLUMNS)
                        .maxFieldSize(MAX_ROW_CHARS)
                        .maxRecordSize(MAX_ROW_CHARS)
                        .fieldModifier(TRIM)),
                text)
            .iterator();
  }

  /** Returns the first rows that a separator would give, up to the first that it cannot read. */
  static List<Row> sample(TableText text, char separator) {
    CsvRows in = new CsvRows(new StringReader(text.unreadStart()), separator, true);
    List<Row> rows = new ArrayList<>();
    try {
      for (var row = in.next(); row.isPresent() && rows.size() < MAX_SAMPLE_ROWS; row = in.next()) {
        rows.add(row.get());
      }
    } catch (IOException unfit) {
      // If the separator is right, reading the whole file names the fault.
      return rows;
    }
    // The last row may be cut, but a header and one row are needed.
    return text.isShort() || rows.size() <= 2 ? rows : rows.subList(0, rows.size() - 1);
  }

  Optional<Row> next() throws IOException {
    try {
      while (records.hasNext()) {
        CsvRecord record = records.next();
        lastLine = record.getStartingLineNumber();
        if (!record.getFields().stream().allMatch(String::isEmpty)) {
          return Optional.of(new Row(lastLine, record.getFields()));
        }
      }
      return Optional.empty();
    } catch (UncheckedIOException broken) {
      throw broken.getCause();
    } catch (CsvParseException malformed) {
      throw refusalOf(String.valueOf(malformed.getMessage()));
    }
  }

  /** The library's messages speak of buffers and fields, and quote the file unescaped. */
  private Refused refusalOf(String message) {
    Matcher named = LINE_OF_ERROR.matcher(message);
    long line = named.find() ? Long.parseLong(named.group(1)) : lastLine + 1;
    if (message.contains("after closing quote")) {
      return new Refused(line, "text follows a closing quote; double a quote inside a cell");
    }
    return new Refused(
        line,
        message.contains("Unclosed")
            ? "a quote is never closed"
            : "the row is too large, or a quote is never closed (expected: <= %d columns and %d characters)"
                .formatted(MAX_COLUMNS, MAX_ROW_CHARS));
  }
}
