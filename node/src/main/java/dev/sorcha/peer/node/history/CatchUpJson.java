package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.history.upgrade.EarlierHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;

/** The {@link CatchUpState} in {@code history.json}. Times are Unix milliseconds, or 0 for none. */
final class CatchUpJson {

  private CatchUpJson() {}

  static Map<String, Object> write(CatchUpState state) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("joinedAt", state.firstStartTime().orEpoch().toEpochMilli());
    json.put("completeSince", state.completeSince().orEpoch().toEpochMilli());
    json.put("completeUntil", state.completeUntil().orEpoch().toEpochMilli());
    json.put("rolledBackAt", state.rolledBackAt().orEpoch().toEpochMilli());
    json.put("untrackedUntil", state.untrackedUntil().orEpoch().toEpochMilli());
    json.put("caughtUp", state.hasCaughtUp());
    json.put("historyRead", state.historyRead().name());
    json.put("cursors", write(state.cursors()));
    json.put("vouched", write(state.vouched()));
    json.put("copiedThrough", writePositions(state.copiedThrough()));
    json.put("readers", writePositions(state.readers()));
    json.put("leaves", writePositions(state.leaves()));
    json.put("losses", state.losses().stream().map(CatchUpJson::write).toList());
    json.put("idHolds", write(state.idHolds()));
    json.put("hubs", LeafJson.writeReadings(state.hubs()));
    json.put("unserved", state.unserved().stream().map(CatchUpJson::write).toList());
    return json;
  }

  private static Map<String, Object> write(CatchUpState.Unserved page) {
    Map<String, Object> sizes = new LinkedHashMap<>();
    page.bodies().forEach(body -> sizes.put(body.id().hex(), body.sizeBytes()));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("log", page.log().hex());
    json.put("after", page.after());
    json.put("sizes", sizes);
    json.put("firstSeen", page.firstSeen().toEpochMilli());
    json.put("listedAt", page.listedAt().toEpochMilli());
    json.put("ownPosition", page.ownPosition());
    return json;
  }

  private static Map<String, Object> write(IdHolds holds) {
    Map<String, Object> backlogs = new LinkedHashMap<>();
    holds.backlogs().forEach((log, backlog) -> backlogs.put(log.hex(), write(backlog)));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("searches", holds.searches().stream().map(CatchUpJson::write).toList());
    json.put("backlogs", backlogs);
    json.put("releasedThrough", holds.releasedThrough());
    return json;
  }

  private static Map<String, Object> write(IdHolds.Search search) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("noticedAt", search.noticedAt().toEpochMilli());
    json.put("after", search.after());
    json.put("since", search.since().orEpoch().toEpochMilli());
    json.put("surelySince", search.surelySince().orEpoch().toEpochMilli());
    json.put("stored", search.stored());
    json.put("losses", search.losses());
    json.put("incomplete", search.incomplete().stream().map(PeerId::hex).toList());
    return json;
  }

  private static Map<String, Object> write(IdHolds.Backlog backlog) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("after", backlog.after());
    json.put("since", backlog.since().orEpoch().toEpochMilli());
    json.put("keptSince", backlog.keptSince().orEpoch().toEpochMilli());
    json.put("overtakers", backlog.overtakers());
    return json;
  }

  private static Map<String, Object> write(Map<PeerId, CatchUpState.Cursor> cursors) {
    Map<String, Object> json = new LinkedHashMap<>();
    cursors.forEach((peer, cursor) -> json.put(peer.hex(), write(cursor)));
    return json;
  }

  private static Map<String, Object> write(CatchUpState.Cursor cursor) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("run", cursor.position().run());
    json.put("position", cursor.position().position());
    json.put("joinedAt", cursor.joinPosition());
    json.put("passedOver", cursor.passedOver());
    json.put("ownPosition", cursor.ownPosition());
    json.put("asOf", cursor.asOf().orEpoch().toEpochMilli());
    json.put("direct", cursor.isDirect());
    return json;
  }

  private static Map<String, Object> write(CatchUpState.RecordedLoss recorded) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", recorded.loss().id());
    json.put("source", recorded.loss().source().hex());
    json.put("run", recorded.loss().through().run());
    json.put("through", recorded.loss().through().position());
    json.put("count", recorded.loss().count());
    json.put("position", recorded.loss().position());
    json.put("at", recorded.at().toEpochMilli());
    json.put("tooLarge", recorded.isTooLarge());
    if (!recorded.awaited().isEmpty()) {
      json.put("awaited", recorded.awaited().stream().map(TxId::hex).toList());
    }
    return json;
  }

  private static Map<String, Long> writePositions(Map<PeerId, Long> positions) {
    Map<String, Long> json = new LinkedHashMap<>();
    positions.forEach((peer, position) -> json.put(peer.hex(), position));
    return json;
  }

  static CatchUpState read(JsonNode json) {
    List<CatchUpState.RecordedLoss> losses = new ArrayList<>();
    for (JsonNode row : json.path("losses")) {
      PeerId.named(row.path("source").asString(""))
          .map(source ->
              new Loss(
                  number(row, "id"),
                  source,
                  new LogPosition(number(row, "run"), number(row, "through")),
                  number(row, "count"),
                  number(row, "position")))
          .ifPresent(loss ->
              losses.add(
                  new CatchUpState.RecordedLoss(
                      loss, time(row, "at"), row.path("tooLarge").asBoolean(false), awaited(row))));
    }
    return new CatchUpState(
        cursors(json.path("cursors")),
        cursors(json.path("vouched")),
        positions(json.path("copiedThrough")),
        positions(json.path("readers")),
        positions(json.path("leaves")),
        losses,
        optionalTime(json, "joinedAt"),
        optionalTime(json, "completeSince"),
        optionalTime(json, "completeUntil"),
        optionalTime(json, EarlierHistory.untrackedUntilIn(json)),
        optionalTime(json, "rolledBackAt"),
        json.path("caughtUp").asBoolean(EarlierHistory.hasCaughtUp(json)),
        idHolds(json.path("idHolds")),
        json.path("unserved").valueStream().flatMap(row -> unserved(row).stream()).toList(),
        LeafJson.readReadings(json.path("hubs")),
        Arrays.stream(CatchUpState.HistoryRead.values())
            .filter(it -> it.name().equals(json.path("historyRead").asString("")))
            .findFirst()
            .orElse(CatchUpState.HistoryRead.NONE));
  }

  private static List<TxId> awaited(JsonNode loss) {
    try {
      return loss.path("awaited").valueStream().map(id -> TxId.parse(id.asString(""))).toList();
    } catch (IllegalArgumentException damaged) {
      return List.of();
    }
  }

  private static Optional<CatchUpState.Unserved> unserved(JsonNode row) {
    List<Announcement> bodies;
    try {
      bodies =
          row.path("sizes")
              .propertyStream()
              .map(it -> new Announcement(TxId.parse(it.getKey()), it.getValue().asLong(0)))
              .toList();
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
    return PeerId.named(row.path("log").asString(""))
        .map(log ->
            new CatchUpState.Unserved(
                log,
                number(row, "after"),
                bodies,
                time(row, "firstSeen"),
                time(row, "listedAt"),
                number(row, "ownPosition")));
  }

  private static IdHolds idHolds(JsonNode json) {
    Map<PeerId, IdHolds.Backlog> backlogs = new LinkedHashMap<>();
    eachPeer(json.path("backlogs"), (log, row) -> backlogs.put(log, backlog(row)));
    return new IdHolds(
        json.path("searches").valueStream().map(CatchUpJson::search).toList(),
        backlogs,
        number(json, "releasedThrough"));
  }

  private static IdHolds.Search search(JsonNode row) {
    return new IdHolds.Search(
        time(row, "noticedAt"),
        number(row, "after"),
        optionalTime(row, "since"),
        optionalTime(row, "surelySince"),
        number(row, "stored"),
        row.path("losses").valueStream().map(id -> id.asLong(0)).toList(),
        row.path("incomplete")
            .valueStream()
            .flatMap(log -> PeerId.named(log.asString("")).stream())
            .toList());
  }

  private static IdHolds.Backlog backlog(JsonNode row) {
    return new IdHolds.Backlog(
        number(row, "after"),
        optionalTime(row, "since"),
        optionalTime(row, "keptSince"),
        number(row, "overtakers"));
  }

  private static Map<PeerId, CatchUpState.Cursor> cursors(JsonNode rows) {
    Map<PeerId, CatchUpState.Cursor> cursors = new LinkedHashMap<>();
    eachPeer(rows, (peer, row) -> cursors.put(peer, cursor(row)));
    return cursors;
  }

  private static CatchUpState.Cursor cursor(JsonNode row) {
    return new CatchUpState.Cursor(
        new LogPosition(number(row, "run"), number(row, "position")),
        number(row, "joinedAt"),
        number(row, "passedOver"),
        number(row, "ownPosition"),
        optionalTime(row, "asOf"),
        row.path("direct").asBoolean(false));
  }

  private static Map<PeerId, Long> positions(JsonNode rows) {
    Map<PeerId, Long> positions = new LinkedHashMap<>();
    eachPeer(rows, (peer, position) -> positions.put(peer, position.asLong(0)));
    return positions;
  }

  static void eachPeer(JsonNode object, BiConsumer<PeerId, JsonNode> action) {
    object
        .properties()
        .forEach(row ->
            PeerId.named(row.getKey()).ifPresent(peer -> action.accept(peer, row.getValue())));
  }

  static long number(JsonNode row, String name) {
    return row.path(name).asLong(0);
  }

  static OptionalInstant optionalTime(JsonNode row, String name) {
    return OptionalInstant.ofStored(time(row, name));
  }

  static Instant time(JsonNode row, String name) {
    return Instant.ofEpochMilli(number(row, name));
  }
}
