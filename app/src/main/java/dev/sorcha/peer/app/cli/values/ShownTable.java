package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.cli.topics.MessageText;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node's response with a table. Its keys and values come from another node.
 *
 * @param head all members but the values
 * @param values in the node's order
 */
record ShownTable(Document<ValueJson.Content> head, Map<String, byte[]> values) {

  static ShownTable parse(byte[] response) {
    Map<String, byte[]> values = new LinkedHashMap<>();
    return new ShownTable(TableDocument.read(response, values::put), values);
  }

  ValueJson.Content facts() {
    return head.value();
  }

  void printJson(Console console) {
    try (LongOutput out = new LongOutput(console)) {
      TableDocument.print(head.json(), values, out);
    }
  }

  /** {@code prices of office}. */
  String name() {
    return Cells.text(facts().topic()) + " of " + MessageText.member(facts().origin());
  }

  /** Says how good the table is. */
  String summary(Instant now) {
    return "%s: %s, %s, confirmed %s"
        .formatted(
            name(),
            Formats.count(facts().keys(), "key"),
            completeness(facts().complete()),
            Cells.relative(facts().confirmedAt(), now));
  }

  static String completeness(boolean isComplete) {
    return isComplete ? "complete" : "INCOMPLETE";
  }
}
