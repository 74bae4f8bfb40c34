package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.ReleasedPrivateData.text;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a node's API reports, in the lines that the READMEs of the released data explain. */
record ReportedState(PeerNode node, Path dataDir) {

  /** The name of the operator's token. */
  static final String OPERATOR = "api.token";

  HttpRequest.Builder request(String tokenName, String path) throws IOException {
    return client().withToken(token(tokenName)).request(path);
  }

  private ApiClient client() {
    return ApiClient.at(node.api().orElseThrow() + "/api/v1/");
  }

  String token(String tokenName) throws IOException {
    return tokenName.equals(OPERATOR)
        ? ApiClient.token(dataDir)
        : grants().stream().filter(it -> it[0].equals(tokenName)).findFirst().orElseThrow()[2];
  }

  HttpRequest.Builder publication(String tokenName, String topic, String text) throws IOException {
    return request(tokenName, "topics/" + topic + "/messages")
        .POST(HttpRequest.BodyPublishers.ofString(text));
  }

  private List<String[]> grants() throws IOException {
    return Files.readAllLines(dataDir.resolve("api.tokens")).stream()
        .map(line -> line.split(" ", 3))
        .toList();
  }

  JsonNode send(HttpRequest.Builder request) throws Exception {
    return JsonMapper.shared().readTree(client().send(request).body());
  }

  JsonNode read(String path) throws Exception {
    return send(request(OPERATOR, path));
  }

  List<JsonNode> messages() throws Exception {
    return messages("*");
  }

  /** Returns the messages that a value of the parameter {@code topics} selects. */
  List<JsonNode> messages(String topics) throws Exception {
    return all("messages?topics=" + topics + "&strangers=true&accept=expired,retired&", "messages");
  }

  /** Returns the items of all pages of a list that is ordered by position. */
  private List<JsonNode> all(String pathWithQuery, String member) throws Exception {
    List<JsonNode> items = new ArrayList<>();
    while (true) {
      String after = items.isEmpty() ? "0" : text(items.getLast(), "position");
      JsonNode page = read(pathWithQuery + "after=" + after).required(member);
      if (page.isEmpty()) {
        return items;
      }
      page.forEach(items::add);
    }
  }

  /** Returns a message's line in {@code messages.txt}. */
  static String describe(JsonNode message) {
    JsonNode origin = message.required("origin");
    return String.join(
        " ",
        "message",
        columns(message, "position", "id", "topic"),
        text(origin, "name"),
        text(origin, "id").substring(0, 8),
        text(origin, "standing"),
        columns(message, "epoch", "number", "order"),
        message.path("missing").isEmpty() ? "-" : message.path("missing").toString(),
        columns(message, "publishedAt", "application"),
        text(message, "envelope").substring(0, 8),
        text(message, "size"),
        payloadDigest(message),
        message.required("headers").toString());
  }

  /** Returns the start of the SHA-256 of a message's payload. */
  static String payloadDigest(JsonNode message) {
    byte[] payload =
        message.hasNonNull("text")
            ? text(message, "text").getBytes(StandardCharsets.UTF_8)
            : Base64.getDecoder().decode(text(message, "data"));
    return TxId.hash(payload).hex().substring(0, 16);
  }

  /** Returns the SHA-256 of some lines, each with a line feed. */
  static String digest(List<String> lines) {
    String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    return TxId.hash(text.getBytes(StandardCharsets.UTF_8)).hex();
  }

  /** Returns the lines {@code message} and {@code arrival}. */
  List<String> messagesAndArrivals() throws Exception {
    return messagesAndArrivals(messages());
  }

  static List<String> messagesAndArrivals(List<JsonNode> messages) {
    return messages.stream().flatMap(it -> Stream.of(describe(it), arrival(it))).toList();
  }

  private static String arrival(JsonNode message) {
    return String.join(
        " ",
        "arrival",
        columns(message, "position", "receivedAt", "keyStatus"),
        orDash(message.path("idempotencyKey").asString("")),
        String.valueOf(message.path("requestIndex").asInt(0)),
        message.path("beganEarlier").asBoolean(false) ? "beganEarlier" : "-",
        orDash(message.at("/gap/cause").asString("")));
  }

  /** Returns the lines {@code subscriber}, {@code rejection} and {@code counted}. */
  List<String> subscribers() throws Exception {
    List<String> found = new ArrayList<>();
    for (JsonNode row : read("subscribers").required("subscribers")) {
      String name = text(row, "name");
      String topics = list(row.path("topics").valueStream().map(JsonNode::asString).sorted());
      found.add("subscriber %s %s %s".formatted(name, text(row, "acknowledged"), topics));
      for (JsonNode item : read("subscribers/" + name + "/rejections").path("withoutCopy")) {
        found.add(
            "counted %s %s"
                .formatted(
                    columns(row, "name", "rejectedWithoutCopy"),
                    columns(
                        item, "origin", "count", "firstPosition", "lastPosition", "rejectedAt")));
      }
      for (JsonNode item : all("subscribers/" + name + "/rejections?", "rejections")) {
        String state = item.required("retrying").asBoolean() ? "retrying" : "kept";
        found.add(
            "rejection %s %s %s %s"
                .formatted(
                    name, columns(item, "position", "hash"), state, item.required("reason")));
      }
    }
    return found;
  }

  /** Reads the stream of each subscriber of topics, without acknowledging anything. */
  List<String> unread() throws Exception {
    List<String> found = new ArrayList<>();
    for (JsonNode row : read("subscribers").required("subscribers")) {
      if (row.path("topics").isEmpty()) {
        continue;
      }
      Stream<String> sent = unread(row).stream().map(ReportedState::positionWithMarks);
      found.add("unread " + columns(row, "name", "behind") + " " + list(sent));
    }
    return found;
  }

  private List<JsonNode> unread(JsonNode subscriber) throws Exception {
    return events(
        "messages/stream?subscriber=%s&topics=%s&accept=expired,late,retired"
            .formatted(text(subscriber, "name"), list(subscriber.path("topics"))),
        subscriber.required("behind").asLong() + subscriber.required("retrying").asLong());
  }

  /** Returns the line {@code resumes} of a subscriber. */
  String resumption(String name) throws Exception {
    JsonNode row =
        read("subscribers")
            .required("subscribers")
            .valueStream()
            .filter(it -> text(it, "name").equals(name))
            .findFirst()
            .orElseThrow();
    Stream<String> sent = unread(row).stream().map(ReportedState::shortId);
    return String.join(" ", "resumes", name, list(row.path("topics")), list(sent));
  }

  /** Returns the first messages or transactions of a stream. */
  private List<JsonNode> events(String path, long count) throws Exception {
    try (Stream<String> lines =
        client().send(request(OPERATOR, path), HttpResponse.BodyHandlers.ofLines()).body()) {
      return lines
          .filter(line -> line.startsWith("data:"))
          .map(line -> JsonMapper.shared().readTree(line.substring("data:".length())))
          .filter(event -> event.has("size"))
          .limit(count)
          .toList();
    }
  }

  private static String positionWithMarks(JsonNode message) {
    return text(message, "position")
        + (message.path("retry").asBoolean(false) ? "/retry" : "")
        + (message.path("overtaken").asBoolean(false) ? "/overtaken" : "")
        + (message.hasNonNull("rewoundAt") ? "/rewound:" + text(message, "rewoundAt") : "");
  }

  /** Returns the lines {@code member} and {@code rights}. */
  List<String> members() throws Exception {
    List<String> found = new ArrayList<>();
    for (JsonNode row : read("network/members").required("members")) {
      found.add(
          "member %s %s %s"
              .formatted(
                  columns(row, "name", "id", "role"),
                  row.path("removed").isNumber() ? "removed" : "current",
                  text(row, "id").equals(node.id().hex())
                      ? "-"
                      : orDash(row.path("displayName").asString(""))));
      if (text(row, "role").equals("leaf")) {
        found.add(
            "rights %s %s %s"
                .formatted(
                    text(row, "name"),
                    list(row.findPath("receive")),
                    list(row.findPath("publish"))));
      }
    }
    return found;
  }

  List<String> tokens() throws Exception {
    List<String> found = new ArrayList<>();
    for (String[] grant : grants()) {
      Stream<String> topics =
          send(request(grant[0], "topics"))
              .path("topics")
              .valueStream()
              .map(it -> text(it, "name"));
      found.add(
          "token %s %s reads %s".formatted(grant[0], grant[1], list(topics.distinct().sorted())));
    }
    return found;
  }

  /** Returns the lines {@code waiting}, {@code dead-letters} and {@code outbox}. */
  List<String> outbox() throws Exception {
    JsonNode queue = read("queue");
    List<String> found = new ArrayList<>();
    found.add("waiting " + text(queue, "waiting"));
    found.add("dead-letters " + text(queue, "deadLetters"));
    while (true) {
      queue
          .required("entries")
          .forEach(it -> found.add("outbox " + columns(it, "sequence", "hash")));
      if (!queue.hasNonNull("next")) {
        return found;
      }
      queue = read("queue?after=" + text(queue, "next"));
    }
  }

  List<String> waits() throws Exception {
    List<String> found = new ArrayList<>();
    for (JsonNode row : read("topics/waiting").required("waits")) {
      Stream<String> awaited =
          row.required("lacking")
              .valueStream()
              .map(it -> text(it, "epoch") + ":" + text(it, "first") + "-" + text(it, "last"));
      found.add(
          String.join(
              " ",
              "wait",
              text(row, "topic"),
              text(row.required("origin"), "name"),
              text(row, "messages"),
              list(awaited)));
    }
    return found;
  }

  /** Returns the lines {@code lacks}. */
  List<String> backlogsOfLeaves() throws Exception {
    return read("network/status")
        .required("members")
        .valueStream()
        .filter(row -> text(row, "role").equals("leaf") && !row.required("self").asBoolean())
        .map(row -> "lacks " + columns(row, "name", "behind"))
        .toList();
  }

  /** Returns the lines {@code gap} and {@code deliveries}, after verifying every body. */
  List<String> deliveries() throws Exception {
    List<String> found = new ArrayList<>();
    List<String> rows =
        ReleasedPrivateData.verifiedDeliveries(node).stream()
            .map(it -> it.sequence() + " " + it.id().hex())
            .toList();
    for (JsonNode event : events("transactions/stream?envelopes=true&after=0", rows.size())) {
      if (event.hasNonNull("gap")) {
        found.add("gap " + columns(event.required("gap"), "after", "through", "cause"));
      }
    }
    found.add("deliveries " + rows.size() + " " + digest(rows));
    return found;
  }

  /** Returns the lines {@code then} for the messages after a position. */
  List<String> messagesAfter(long position) throws Exception {
    return additions(
        messages().stream().filter(it -> it.required("position").asLong() > position).toList());
  }

  /** Returns the lines {@code then} for these messages. */
  static List<String> additions(List<JsonNode> messages) {
    Map<String, String> byOrigin = new TreeMap<>();
    for (JsonNode message : messages) {
      byOrigin.merge(
          text(message, "topic") + " " + text(message.required("origin"), "name"),
          String.join("/", shortId(message), text(message, "order"), text(message, "keyStatus")),
          (earlier, next) -> earlier + "," + next);
    }
    return byOrigin.entrySet().stream()
        .map(it -> "then " + it.getKey() + " " + it.getValue())
        .toList();
  }

  private static String shortId(JsonNode message) {
    return text(message, "id").substring(0, 10);
  }

  /** Returns the lines about the node's identity, network, tokens, subscribers and log. */
  List<String> overview() throws Exception {
    return Stream.of(
            List.of("id " + node.id().hex()),
            members(),
            tokens(),
            subscribers(),
            waits(),
            backlogsOfLeaves(),
            deliveries())
        .flatMap(List::stream)
        .toList();
  }

  static String columns(JsonNode row, String... members) {
    return Stream.of(members).map(member -> text(row, member)).collect(Collectors.joining(" "));
  }

  private static String list(JsonNode array) {
    return list(array.valueStream().map(JsonNode::asString));
  }

  private static String list(Stream<String> items) {
    return orDash(items.collect(Collectors.joining(",")));
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
