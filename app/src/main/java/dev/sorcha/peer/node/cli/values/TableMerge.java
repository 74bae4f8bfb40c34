package dev.sorcha.peer.node.cli.values;

import dev.sorcha.peer.client.internal.KeyOrder;
import dev.sorcha.peer.node.api.model.ValueJson;
import dev.sorcha.peer.node.cli.json.Document;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Turns a response with changes into the one with the whole table. */
final class TableMerge {

  private TableMerge() {}

  static ShownTable of(ShownTable base, ShownTable response) {
    if (!response.document().has("base")) {
      return response;
    }
    ObjectNode whole = (ObjectNode) response.document().json().deepCopy();
    var values = new TreeMap<String, JsonNode>(KeyOrder::compare);
    base.document().json().path("values").forEachEntry(values::put);
    whole.path("values").forEachEntry(values::put);
    whole.path("deleted").forEach(key -> values.remove(key.asString()));
    whole.remove("base");
    whole.remove("deleted");
    whole.putObject("values").setAll(values);
    return new ShownTable(Document.of(whole, ValueJson.Content.class));
  }
}
