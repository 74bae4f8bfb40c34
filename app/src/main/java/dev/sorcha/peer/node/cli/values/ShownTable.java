package dev.sorcha.peer.node.cli.values;

import dev.sorcha.peer.node.api.model.ValueJson;
import dev.sorcha.peer.node.cli.json.Document;
import dev.sorcha.peer.node.cli.terminal.Cells;
import dev.sorcha.peer.node.cli.terminal.Formats;
import dev.sorcha.peer.node.cli.terminal.PayloadText;
import dev.sorcha.peer.node.cli.topics.MessageText;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A node's response with a table. Its keys and values come from another node. */
record ShownTable(Document<ValueJson.Content> document) {

  ValueJson.Content facts() {
    return document.value();
  }

  /** Returns the values in the node's order. */
  Map<String, byte[]> values() {
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (var member : document.json().path("values").properties()) {
      JsonNode value = member.getValue();
      values.put(
          member.getKey(),
          value.isString()
              ? PayloadText.decode(value.asString(), null)
              : PayloadText.decode(null, value.path("data").asString("")));
    }
    return values;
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
