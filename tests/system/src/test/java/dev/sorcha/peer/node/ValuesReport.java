package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.ReleasedPrivateData.text;
import static dev.sorcha.peer.node.ReportedState.columns;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a node's API reports, in the lines that {@code tests/data/651c33f/README.md} explains. */
record ValuesReport(ReportedState state) {

  /** Returns the lines that describe what a node stores, except for its invitations. */
  List<String> all() throws Exception {
    return Stream.of(
            List.of("id " + state.node().id().hex()),
            members(),
            state.tokens().stream().map(line -> line.replaceFirst(" reads .*", "")).toList(),
            subscribers(),
            messages(),
            tables(),
            transactions(),
            outbox())
        .flatMap(List::stream)
        .toList();
  }

  private List<String> members() throws Exception {
    return rows("network/members", "members")
        .map(row ->
            String.join(
                " ",
                "member",
                columns(row, "name", "id", "role"),
                row.path("removed").isNumber() ? "removed" : "current",
                list(row.findPath("receive")),
                list(row.findPath("publish"))))
        .toList();
  }

  private List<String> subscribers() throws Exception {
    return state.subscribers().stream()
        .map(line -> line.replaceFirst(" \\p{XDigit}{64} kept ", " "))
        .toList();
  }

  List<String> messages() throws Exception {
    return state.messages().stream().map(ValuesReport::describe).toList();
  }

  private static String describe(JsonNode message) {
    return String.join(
        " ",
        "message",
        columns(message, "position", "id", "topic"),
        nameOrId(message.required("origin")),
        columns(message, "number", "order", "keyStatus"),
        message.path("expiresAt").asString("-")
            + (message.path("expired").asBoolean(false) ? "/expired" : ""),
        text(message, "idempotencyKey"),
        ReportedState.payloadDigest(message),
        message.required("headers").toString());
  }

  List<String> tables() throws Exception {
    List<String> found = new ArrayList<>();
    for (JsonNode row : rows("values", "tables").toList()) {
      JsonNode origin = row.required("origin");
      JsonNode table = state.read("values/" + text(row, "topic") + "?origin=" + text(origin, "id"));
      var values = new TreeMap<String, JsonNode>();
      table.required("values").forEachEntry(values::put);
      found.add(
          String.join(
              " ",
              "table",
              text(row, "topic"),
              nameOrId(origin),
              columns(row, "role", "version"),
              table.required("complete").asBoolean() ? "complete" : "incomplete",
              columns(table, "confirmedAt", "keys"),
              JsonMapper.shared().writeValueAsString(values)));
    }
    return found;
  }

  List<String> transactions() throws Exception {
    return ReleasedPrivateData.verifiedDeliveries(state.node()).stream()
        .map(it -> "transaction " + it.sequence() + " " + it.id().hex())
        .toList();
  }

  List<String> outbox() throws Exception {
    return Stream.concat(
            rows("queue", "entries").map(it -> "outbox " + text(it, "sequence")),
            rows("dead-letters", "deadLetters").map(it -> "dead-letter " + text(it, "hash")))
        .toList();
  }

  List<String> findings() throws Exception {
    return rows("health", "findings").map(it -> "finding " + text(it, "code")).toList();
  }

  List<String> invitations() throws Exception {
    return rows("network/invitations", "invitations")
        .map(it -> "invitation " + columns(it, "name", "state", "uses", "until"))
        .toList();
  }

  private static String nameOrId(JsonNode origin) {
    return text(origin, text(origin, "name").isEmpty() ? "id" : "name");
  }

  private Stream<JsonNode> rows(String path, String member) throws Exception {
    return state.read(path).required(member).valueStream();
  }

  private static String list(JsonNode array) {
    return array.isEmpty()
        ? "-"
        : array.valueStream().map(JsonNode::asString).collect(joining(","));
  }
}
