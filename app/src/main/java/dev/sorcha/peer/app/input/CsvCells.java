package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.TableInput.Refused;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between cells of CSV and keys or values. Cells stay text, so {@code 2,70} and {@code
 * 007} keep their characters. Whatever {@link #row} writes is read back unchanged.
 */
public final class CsvCells {

  public static final String HEADER = "key,value";

  /** What a spreadsheet would compute, also behind apostrophes. A signed number is harmless. */
  private static final Pattern FORMULA =
      Pattern.compile("(?![-+][0-9]++(?:[.,][0-9]++)?\\z)'*+\\s*+[-+=@]");

  /** The formula that keeps a spreadsheet from dropping leading zeros. */
  private static final Pattern PROTECTED = Pattern.compile("=\"([^\"]*+)\"");

  /** What a spreadsheet makes of a number with twelve digits or more, also behind apostrophes. */
  private static final Pattern ROUNDED = Pattern.compile("'*+[0-9](?:[.,][0-9]++)?E\\+[0-9]{2}");

  private CsvCells() {}

  /** Formats an entry. An apostrophe keeps a spreadsheet from taking a text for a formula. */
  public static String row(String key, String value) {
    return quoted(ROUNDED.matcher(key).matches() ? "'" + key : inert(key))
        + ","
        + quoted(inert(value));
  }

  private static String inert(String text) {
    return FORMULA.matcher(text).lookingAt() ? "'" + text : text;
  }

  private static String quoted(String text) {
    boolean isPlain =
        text.equals(trimmed(text)) && text.chars().allMatch(c -> "\t;,|\"\r\n".indexOf(c) < 0);
    return isPlain ? text : '"' + text.replace("\"", "\"\"") + '"';
  }

  /** Whether no key or value in CSV may have this character. */
  public static boolean isForbidden(int character) {
    return (Character.isISOControl(character) && "\t\r\n".indexOf(character) < 0)
        || character == 0xfeff;
  }

  static String keyOf(long line, String cell) throws Refused {
    if (!ROUNDED.matcher(cell).matches()) {
      return textOf(line, cell);
    }
    if (cell.startsWith("'")) {
      return cell.substring(1);
    }
    throw new Refused(
        line,
        "the key %s is a number that a spreadsheet has rounded; format its column as text and save it again, or put an apostrophe before the key"
            .formatted(TableRows.quoted(cell)));
  }

  static String textOf(long line, String cell) throws Refused {
    for (int at = 0; at < cell.length(); at++) {
      if (isForbidden(cell.charAt(at))) {
        throw new Refused(
            line, "the control character U+%04X (expected: text)".formatted((int) cell.charAt(at)));
      }
    }
    if (cell.startsWith("=")) {
      Matcher formula = PROTECTED.matcher(cell);
      return formula.matches() ? formula.group(1) : cell;
    }
    return cell.startsWith("'") && FORMULA.matcher(cell).lookingAt() ? cell.substring(1) : cell;
  }

  /** Removes the spaces around a text, including no-break spaces and those without a width. */
  static String trimmed(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isSpace(text.charAt(from))) {
      from++;
    }
    while (from < to && isSpace(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isSpace(char character) {
    return character == '\t'
        || Character.isSpaceChar(character)
        || "\u200b\u200e\u200f\u2060\ufeff".indexOf(character) >= 0;
  }
}
