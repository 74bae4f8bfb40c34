package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.core.model.TextWidth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Fits tables and sentences into a terminal of the standard width. */
public final class Layout {

  public static final int WIDTH = 80;

  private static final int MIN_CELL = 10;
  private static final int MAX_CELL = 48;

  /** Continues a command on the next line of a shell. */
  private static final String CONTINUATION = " \\";

  /** A recommended command with the punctuation after it, or else a word. */
  private static final Pattern UNIT = Pattern.compile("'(?:sorcha-peer|sudo) [^']*'\\S*|\\S+");

  /** A word of a command, which may be in double quotes. */
  private static final Pattern ARGUMENT = Pattern.compile("(?:\"(?:\\\\.|[^\"\\\\])*\"|\\S)+");

  private Layout() {}

  /**
   * Formats a table with one line for each item.
   *
   * @param cells returns an item's cells, with its names shortened to the given width. That is the
   *     largest width at which the table fits; if there is none, lines are cut
   */
  public static <T> List<String> table(
      List<String> columns, List<T> items, BiFunction<T, Integer, List<String>> cells) {
    List<String> lines = List.of();
    for (int width = MAX_CELL; width >= MIN_CELL; width--) {
      int cellWidth = width;
      lines = Formats.table(columns, items, item -> cells.apply(item, cellWidth));
      if (lines.stream().allMatch(line -> TextWidth.of(line) <= WIDTH)) {
        break;
      }
    }
    return lines.stream().map(Layout::cut).toList();
  }

  /** Cuts a line that is too long. */
  public static String cut(String line) {
    return TextWidth.cut(line, WIDTH);
  }

  /** Shortens a text in the middle, because numbered names and addresses differ at their end. */
  public static String shorten(String text, int width) {
    return TextWidth.shorten(text, width);
  }

  /** Formats rows of a label and a text, and continues long texts below their beginning. */
  public static List<String> labelled(List<List<String>> rows) {
    int indent = rows.stream().mapToInt(row -> row.getFirst().length()).max().orElse(0) + 2;
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      String text = row.get(1);
      int inset = text.length() - text.stripLeading().length();
      String label = row.getFirst();
      for (String part : wrap(text.stripLeading(), WIDTH - indent - inset)) {
        lines.add((label + " ".repeat(indent + inset - label.length()) + part).stripTrailing());
        label = "";
      }
    }
    return lines;
  }

  /**
   * Breaks a text between words. Whatever can be copied stays valid: a long word is never broken,
   * and a command only if it needs several lines, which then end in a backslash.
   */
  public static List<String> wrap(String text, int width) {
    if (TextWidth.of(text) <= width) {
      return List.of(text);
    }
    List<String> lines = new ArrayList<>(List.of(""));
    for (String unit : matches(UNIT, text)) {
      if (TextWidth.of(unit) <= width || !unit.contains(" ")) {
        append(lines, unit, width, "");
      } else {
        List<String> words = matches(ARGUMENT, unit);
        append(lines, words.getFirst(), 0, "");
        for (String word : words.subList(1, words.size())) {
          append(lines, word, width - CONTINUATION.length(), CONTINUATION);
        }
      }
    }
    return Collections.unmodifiableList(lines);
  }

  private static void append(List<String> lines, String word, int width, String lineEnd) {
    String last = lines.removeLast();
    if (last.isEmpty()) {
      lines.add(word);
    } else if (TextWidth.of(last) + 1 + TextWidth.of(word) <= width) {
      lines.add(last + " " + word);
    } else {
      lines.add(last + lineEnd);
      lines.add(word);
    }
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group).toList();
  }
}
