package dev.sorcha.peer.node.input;

import dev.sorcha.peer.node.input.TableInput.Refused;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Splits CSV (RFC 4180) into rows. It accepts any line ends, and drops spaces outside quotes. */
final class CsvRows {

  /** The widest sheet of Excel. */
  private static final int MAX_COLUMNS = 16_384;

  /**
   * The cells of a row.
   *
   * @param line where it begins, from 1
   */
  record Row(int line, List<String> cells) {}

  private final String text;
  private final char separator;
  private int at;
  private int line = 1;

  CsvRows(String text, char separator) {
    this.text = text;
    this.separator = separator;
  }

  /** Returns the next row in which some cell is not empty. */
  Optional<Row> next() throws Refused {
    while (at < text.length()) {
      Row row = row();
      if (!row.cells().stream().allMatch(String::isEmpty)) {
        return Optional.of(row);
      }
    }
    return Optional.empty();
  }

  private Row row() throws Refused {
    int start = line;
    List<String> cells = new ArrayList<>();
    do {
      if (cells.size() == MAX_COLUMNS) {
        throw new Refused(start, "too many columns (expected: a key and a value)");
      }
      cells.add(cell());
    } while (at < text.length() && take() == separator);
    if (text.startsWith("\r\n", at - 1)) {
      take();
    }
    return new Row(start, cells);
  }

  private String cell() throws Refused {
    skipSpaces();
    if (text.startsWith("\"", at)) {
      return quoted();
    }
    int start = at;
    while (!isAtEndOfCell()) {
      take();
    }
    return text.substring(start, at).strip();
  }

  private String quoted() throws Refused {
    int start = line;
    StringBuilder cell = new StringBuilder();
    for (at++; at < text.length(); ) {
      char next = take();
      if (next != '"') {
        cell.append(next);
      } else if (text.startsWith("\"", at)) {
        cell.append(take());
      } else {
        skipSpaces();
        if (!isAtEndOfCell()) {
          throw new Refused(start, "text follows a closing quote; double a quote inside a cell");
        }
        return cell.toString();
      }
    }
    throw new Refused(start, "a quote is never closed");
  }

  private void skipSpaces() {
    while (!isAtEndOfCell() && text.charAt(at) == ' ') {
      at++;
    }
  }

  private boolean isAtEndOfCell() {
    return at == text.length()
        || text.charAt(at) == separator
        || text.charAt(at) == '\n'
        || text.charAt(at) == '\r';
  }

  private char take() throws Refused {
    char next = text.charAt(at++);
    if (next == '\n' || (next == '\r' && !text.startsWith("\n", at))) {
      line++;
    } else if (CsvTable.isForbidden(next)) {
      throw new Refused(
          line, "the control character U+%04X (expected: text in UTF-8)".formatted((int) next));
    }
    return next;
  }
}
