package dev.sorcha.peer.node.input;

import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.node.input.TableInput.Refused;
import dev.sorcha.peer.node.values.Entry;
import dev.sorcha.peer.node.values.ValueRule;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Collects the keys and values of a file, and names the line of one that no table can hold. */
final class TableRows {

  private static final int MAX_SHOWN = 40;

  private final Map<String, byte[]> values = new LinkedHashMap<>();
  private final Map<String, Integer> lines = new HashMap<>();

  void add(int line, String key, byte[] value) throws Refused {
    try {
      var _ = Entry.keyOf(key);
    } catch (IllegalArgumentException invalid) {
      throw new Refused(line, String.valueOf(invalid.getMessage()));
    }
    if (value.length > Entry.MAX_VALUE_BYTES) {
      throw new Refused(
          line,
          "the value of %s has %d bytes (expected: <= %d)"
              .formatted(quoted(key), value.length, Entry.MAX_VALUE_BYTES));
    }
    Integer earlier = lines.putIfAbsent(key, line);
    if (earlier != null) {
      throw new Refused(line, "the key " + quoted(key) + " is already in line " + earlier);
    }
    if (lines.size() > ValueRule.MAX_KEYS) {
      throw new Refused(line, "too many keys (expected: <= " + ValueRule.MAX_KEYS + ")");
    }
    values.put(key, value);
  }

  Map<String, byte[]> values() {
    return values;
  }

  /** Formats a file's text for a message. */
  static String quoted(String text) {
    boolean isCut = text.codePointCount(0, text.length()) > MAX_SHOWN;
    return "'" + PrintableText.of(text, MAX_SHOWN) + (isCut ? "...'" : "'");
  }
}
