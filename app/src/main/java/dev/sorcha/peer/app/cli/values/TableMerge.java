package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.client.internal.KeyOrder;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** Turns a response with changes into the one with the whole table. */
final class TableMerge {

  private TableMerge() {}

  static ShownTable of(ShownTable base, ShownTable response) {
    if (!response.head().has("base")) {
      return response;
    }
    ObjectNode head = (ObjectNode) response.head().json().deepCopy();
    var values = new TreeMap<String, byte[]>(KeyOrder::compare);
    values.putAll(base.values());
    values.putAll(response.values());
    head.path("deleted").forEach(key -> values.remove(key.asString()));
    head.remove("base");
    head.remove("deleted");
    return new ShownTable(Document.of(head, ValueJson.Content.class), values);
  }
}
