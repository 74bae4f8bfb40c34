package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.HubReading;
import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.leaves.LeafProgress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A leaf's {@link HubReading readings} and a hub's {@link LeafProgress} in {@code history.json}.
 */
final class LeafJson {

  private LeafJson() {}

  static Map<String, Object> writeReadings(Map<PeerId, HubReading> readings) {
    Map<String, Object> json = new LinkedHashMap<>();
    readings.forEach((hub, reading) -> {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("patterns", reading.patterns());
      row.put("completeAt", reading.completeAt().orEpoch().toEpochMilli());
      row.put("earlier", reading.earlier().stream().map(LeafJson::write).toList());
      row.put("rewound", reading.isRewound());
      json.put(hub.hex(), row);
    });
    return json;
  }

  private static Map<String, Object> write(HubReading.Earlier earlier) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("pattern", earlier.mark().pattern());
    json.put("run", earlier.mark().position().run());
    json.put("position", earlier.mark().position().position());
    json.put("continuous", earlier.mark().isContinuous());
    json.put("completeAt", earlier.completeAt().orEpoch().toEpochMilli());
    return json;
  }

  static Map<PeerId, HubReading> readReadings(JsonNode json) {
    Map<PeerId, HubReading> readings = new LinkedHashMap<>();
    CatchUpJson.eachPeer(json, (hub, row) -> readings.put(hub, reading(row)));
    return readings;
  }

  private static HubReading reading(JsonNode row) {
    return new HubReading(
        patterns(row),
        CatchUpJson.optionalTime(row, "completeAt"),
        row.path("earlier").valueStream().map(LeafJson::earlier).toList(),
        row.path("rewound").asBoolean(false));
  }

  private static HubReading.Earlier earlier(JsonNode row) {
    return new HubReading.Earlier(
        new LeafQuery.Mark(
            row.path("pattern").asString(""),
            new LogPosition(CatchUpJson.number(row, "run"), CatchUpJson.number(row, "position")),
            row.path("continuous").asBoolean(false)),
        CatchUpJson.optionalTime(row, "completeAt"));
  }

  static Map<String, Object> writeProgress(Map<PeerId, LeafProgress> leaves) {
    Map<String, Object> json = new LinkedHashMap<>();
    leaves.forEach((leaf, progress) -> {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("patterns", progress.patterns());
      row.put("position", progress.position());
      row.put("sequence", progress.sequence());
      row.put("waivedNotice", progress.waivedNotice());
      json.put(leaf.hex(), row);
    });
    return json;
  }

  static Map<PeerId, LeafProgress> readProgress(JsonNode json) {
    Map<PeerId, LeafProgress> leaves = new LinkedHashMap<>();
    CatchUpJson.eachPeer(json, (leaf, row) -> leaves.put(leaf, progress(row)));
    return leaves;
  }

  private static LeafProgress progress(JsonNode row) {
    return new LeafProgress(
        patterns(row),
        CatchUpJson.number(row, "position"),
        CatchUpJson.number(row, "sequence"),
        CatchUpJson.number(row, "waivedNotice"));
  }

  private static List<String> patterns(JsonNode row) {
    return row.path("patterns").valueStream().map(it -> it.asString("")).toList();
  }
}
