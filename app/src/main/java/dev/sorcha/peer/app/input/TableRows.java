package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.TableInput.Refused;
import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.values.Entry;
import dev.sorcha.peer.values.ValueRule;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Collects the keys and values of a file, and names the line of one that no table can hold. */
final class TableRows {

  private static final int MAX_SHOWN = 40;

  /** Four quotes, a colon and a comma. */
  private static final int PUNCTUATION_BYTES = 6;

  private static final Pattern FAILED_FORMULA =
      Pattern.compile("#(?:N/A|NV|[A-Z/0]{3,8}[!?]|#{2,20})");

  private static final Pattern TOTAL =
      Pattern.compile("(?i)(?:(?:grand |sub-?)?totale?|sum|summe|gesamt|totaal):?");

  private final Map<String, byte[]> values = new LinkedHashMap<>();
  private final Map<String, Oddity> oddities = new LinkedHashMap<>();

  /** The line of each key, in their order. */
  private long[] lines = new long[16];

  /** At most the table's size as JSON. The node also counts escapes. */
  private long sizeBytes;

  /** How often something odd occurs, and where it first does. */
  private record Oddity(long line, String key, int count) {}

  void add(long line, String key, byte[] value) throws Refused {
    try {
      sizeBytes += Entry.keyOf(key).size() + value.length + PUNCTUATION_BYTES;
    } catch (IllegalArgumentException invalid) {
      throw new Refused(line, String.valueOf(invalid.getMessage()));
    }
    if (value.length > Entry.MAX_VALUE_BYTES) {
      throw new Refused(
          line,
          "the value of %s has %d bytes (expected: <= %d)"
              .formatted(quoted(key), value.length, Entry.MAX_VALUE_BYTES));
    }
    if (values.putIfAbsent(key, value) != null) {
      long earlier = lines[List.copyOf(values.keySet()).indexOf(key)];
      throw new Refused(line, "the key " + quoted(key) + " is already in line " + earlier);
    }
    if (values.size() > ValueRule.MAX_KEYS) {
      throw new Refused(line, "too many keys (expected: <= " + ValueRule.MAX_KEYS + ")");
    }
    if (sizeBytes > ValueRule.MAX_TABLE_BYTES) {
      throw new Refused(
          line,
          "the table is too large (expected: <= " + ValueRule.MAX_TABLE_BYTES + " bytes as JSON)");
    }
    if (values.size() > lines.length) {
      lines = Arrays.copyOf(lines, 2 * lines.length);
    }
    lines[values.size() - 1] = line;
    noteOddities(line, key, value);
  }

  private void noteOddities(long line, String key, byte[] value) {
    if (!CsvCells.trimmed(key).equals(key)) {
      note("begins or ends with a space", line, key);
    }
    if (TOTAL.matcher(key).matches()) {
      note("looks like the label of a total", line, key);
    }
    if (value.length == 0) {
      note("has an empty value", line, key);
    } else if (value[0] == '#'
        && FAILED_FORMULA.matcher(new String(value, StandardCharsets.UTF_8)).matches()) {
      note("has a spreadsheet's error as its value", line, key);
    }
  }

  private void note(String oddity, long line, String key) {
    oddities.merge(
        oddity,
        new Oddity(line, key, 1),
        (first, _) -> new Oddity(first.line(), first.key(), first.count() + 1));
  }

  Map<String, byte[]> values() {
    return values;
  }

  TableInput input() {
    return input(OptionalLong.empty(), Optional.empty());
  }

  TableInput input(OptionalLong version, Optional<String> defect) {
    List<String> warnings = new ArrayList<>();
    oddities.forEach((oddity, first) ->
        warnings.add(
            "line %d: the key %s %s%s"
                .formatted(
                    first.line(),
                    quoted(first.key()),
                    oddity,
                    first.count() > 1 ? " (and " + (first.count() - 1) + " more)" : "")));
    return new TableInput(values, version, defect, warnings);
  }

  /** Formats a file's text for a message. */
  static String quoted(String text) {
    boolean isCut = text.codePointCount(0, text.length()) > MAX_SHOWN;
    return "'" + PrintableText.of(text, MAX_SHOWN) + (isCut ? "...'" : "'");
  }
}
