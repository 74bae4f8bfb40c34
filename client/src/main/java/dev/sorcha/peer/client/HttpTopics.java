package dev.sorcha.peer.client;

import dev.sorcha.peer.client.internal.RetryAfter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Maps the calls about topics to the routes of the node's HTTP API. */
final class HttpTopics {

  private final Api api;

  HttpTopics(Api api) {
    this.api = api;
  }

  CompletableFuture<PublishReceipt> publish(
      String topic, List<OutgoingMessage> messages, String key, Wait wait) {

    String path = "/api/v1/topics/" + topic;
    Map<String, String> headers = new HashMap<>();
    headers.put("Idempotency-Key", key);
    if (messages.size() > 1) {
      return post(path + "/batch" + wait.query(), batchOf(messages), headers);
    }
    messages
        .get(0)
        .headers()
        .forEach((name, value) ->
            headers.put(
                "Sorcha-Header-" + name,
                URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20")));
    String route =
        messages
            .get(0)
            .expiresAt()
            .map(it -> "/expiring?expiresAt=" + it.toEpochMilli() + wait.query().replace('?', '&'))
            .orElse("/messages" + wait.query());
    return post(path + route, messages.get(0).bytes(), headers);
  }

  private CompletableFuture<PublishReceipt> post(
      String path, byte[] body, Map<String, String> headers) {
    return api.post(path, body, headers).thenApply(Json::members).thenApply(HttpTopics::receiptOf);
  }

  /** See {@link NodeCalls#publishAll}. */
  CompletableFuture<List<NodeCalls.Outcome>> publishAll(
      List<NodeCalls.Batch> batches,
      Wait wait,
      java.util.function.Consumer<List<NodeCalls.Outcome>> onStored) {
    boolean waits = wait.nodes() > 1;
    CompletableFuture<String> firstLine = new CompletableFuture<>();
    if (waits) {
      var _ = firstLine.thenAccept(line -> onStored.accept(outcomesOf(line, batches)));
    }
    return api.postForLines(
            "/api/v1/messages" + wait.query(), BulkEncoder.encode(batches), firstLine)
        .thenApply(
            text -> outcomesOf(text.lines().skip(waits ? 1 : 0).findFirst().orElse(""), batches));
  }

  private static List<NodeCalls.Outcome> outcomesOf(String line, List<NodeCalls.Batch> batches) {
    List<?> topics = Json.list(Json.object(line), "topics");
    requireValid(topics.size() == batches.size());
    return IntStream.range(0, topics.size())
        .mapToObj(index -> outcomeOf(Json.members(topics.get(index)), batches.get(index)))
        .toList();
  }

  private static NodeCalls.Outcome outcomeOf(Map<?, ?> json, NodeCalls.Batch batch) {
    int sent = batch.groups().stream().mapToInt(group -> group.messages().size()).sum();
    List<PublishReceipt> receipts = new ArrayList<>(sent);
    for (Object run : Json.list(json, "published")) {
      long count = Json.number(Json.members(run), "count", 0);
      requireValid(count <= sent - receipts.size());
      receipts.addAll(receiptOf(Json.members(run)).run(count));
    }
    return new NodeCalls.Outcome(
        receipts,
        receipts.size() == sent ? Optional.empty() : Optional.of(refusalOf(json).exception()));
  }

  static Refusal refusalOf(Map<?, ?> entry) {
    long seconds = Math.min(Json.number(entry, "retryAfterSeconds", 0), RetryAfter.MAX.toSeconds());
    return Refusal.of(Json.members(entry.get("problem")), 502, seconds > 0 ? seconds * 1_000 : -1);
  }

  private static PublishReceipt receiptOf(Map<?, ?> json) {
    requireValid(json.get("envelope") instanceof String);
    return new PublishReceipt(
        Json.text(json, "envelope", ""),
        Json.text(json, "epoch", ""),
        Json.number(json, "firstNumber", 0),
        Json.flag(json, "already"),
        Json.flag(json, "reached"),
        Json.list(json, "nodes").stream().map(String::valueOf).toList());
  }

  private static void requireValid(boolean isValid) {
    if (!isValid) {
      throw Refusal.parse(502, "the response does not match the request", -1).exception();
    }
  }

  private static byte[] batchOf(List<OutgoingMessage> messages) {
    StringJoiner all = new StringJoiner(",", "{\"messages\":[", "]}");
    for (OutgoingMessage message : messages) {
      StringJoiner headers = new StringJoiner(",", "{", "}");
      message.headers().forEach((name, it) -> headers.add(Json.quote(name) + ":" + Json.quote(it)));
      String data = Base64.getEncoder().encodeToString(message.bytes());
      String deadline =
          message.expiresAt().map(it -> ",\"expiresAt\":" + it.toEpochMilli()).orElse("");
      all.add("{\"data\":\"" + data + "\",\"headers\":" + headers + deadline + "}");
    }
    return all.toString().getBytes(StandardCharsets.UTF_8);
  }

  static TopicStatistics statistics(Map<?, ?> row) {
    return new TopicStatistics(
        Json.text(row, "name", ""),
        Json.number(row, "messages", 0),
        Json.number(row, "bytes", 0),
        Instant.ofEpochMilli(Json.number(row, "lastAt", 0)),
        Json.list(row, "origins").stream().map(Message::originOf).toList());
  }
}
