package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a dry run of {@code replace} shows: the file's first entries, and the first keys that would
 * change. The command finds these by reading the table, so it needs the right to do that.
 */
final class Preview {

  private static final int MAX_FIRST = 5;
  private static final int MAX_OF_A_KIND = 20;
  private static final int MAX_VALUE_CHARS = 60;

  private final Map<String, byte[]> values;
  private final Kind added = new Kind('+', "added");
  private final Kind changed = new Kind('~', "changed");
  private final Kind deleted = new Kind('-', "deleted");

  /** The keys that would change in one way. */
  private static final class Kind {
    private final char sign;
    private final String name;
    private final List<Change> shown = new ArrayList<>();
    private int count;

    Kind(char sign, String name) {
      this.sign = sign;
      this.name = name;
    }

    /**
     * @param values the old one, the new one, or both
     */
    void add(String key, byte[]... values) {
      if (count++ < MAX_OF_A_KIND) {
        shown.add(new Change(key, Arrays.stream(values).map(Preview::shortened).toList()));
      }
    }
  }

  private record Change(String key, List<String> values) {}

  private Preview(Map<String, byte[]> values) {
    this.values = values;
  }

  static Preview of(Map<String, byte[]> values, String topic, ValueClient node)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    Preview preview = new Preview(values);
    Map<String, byte[]> added = new LinkedHashMap<>(values);
    try {
      node.forEachOwn(
          topic,
          (key, old) -> {
            byte[] value = added.remove(key);
            if (value == null) {
              preview.deleted.add(key, old);
            } else if (!Arrays.equals(old, value)) {
              preview.changed.add(key, old, value);
            }
          });
    } catch (ApiProblem problem) {
      if (!problem.code().equals("TABLE_UNKNOWN")) {
        throw problem;
      }
    }
    added.forEach((key, value) -> preview.added.add(key, value));
    return preview;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (!values.isEmpty()) {
      lines.addAll(List.of("", "The file begins with:"));
    }
    values.entrySet().stream()
        .limit(MAX_FIRST)
        .forEach(it -> lines.add(line(' ', it.getKey(), shortened(it.getValue()))));
    if (added.count + changed.count + deleted.count > 0) {
      lines.addAll(List.of("", "Changes:"));
    }
    for (Kind kind : List.of(added, changed, deleted)) {
      kind.shown.forEach(
          it -> lines.add(line(kind.sign, it.key(), String.join(" -> ", it.values()))));
      if (kind.count > MAX_OF_A_KIND) {
        lines.add("  ... and %d more %s".formatted(kind.count - MAX_OF_A_KIND, kind.name));
      }
    }
    return lines;
  }

  ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode first = json.putArray("first");
    values.entrySet().stream()
        .limit(MAX_FIRST)
        .forEach(it -> PayloadText.put(first.addObject().put("key", it.getKey()), it.getValue()));
    for (Kind kind : List.of(added, changed, deleted)) {
      ArrayNode keys = json.putArray(kind.name);
      kind.shown.forEach(it -> keys.add(it.key()));
    }
    return json;
  }

  private static String line(char sign, String key, String value) {
    return sign + " " + PayloadText.escape(key) + "  " + value;
  }

  private static String shortened(byte[] value) {
    String text = PayloadText.line(value, value.length);
    return text.codePointCount(0, text.length()) <= MAX_VALUE_CHARS
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_VALUE_CHARS)) + "...";
  }
}
