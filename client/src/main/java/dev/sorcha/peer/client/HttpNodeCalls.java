package dev.sorcha.peer.client;

import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps the calls of a client to the routes of the node's HTTP API. */
final class HttpNodeCalls implements NodeCalls {

  private static final String TRANSACTIONS = "/api/v1/transactions";
  private static final String SUBSCRIBERS = "/api/v1/subscribers";
  private static final String DEAD_LETTERS = "/api/v1/dead-letters";
  private static final Pattern HASH = Pattern.compile("[\\w+/=-]{43,64}");

  private final Api api;
  private final Retrier retrier;

  HttpNodeCalls(Api api, Retrier retrier) {
    this.api = api;
    this.retrier = retrier;
  }

  @Override
  public CompletableFuture<Receipt> submit(byte[] transaction, Wait wait, String traceparent) {
    return api.post(TRANSACTIONS + wait.query(), transaction, traceHeader(traceparent))
        .thenCompose(HttpNodeCalls::receipt);
  }

  private static Map<String, String> traceHeader(String traceparent) {
    return traceparent.isEmpty() ? Map.of() : Map.of("traceparent", traceparent);
  }

  @Override
  public CompletableFuture<List<CompletableFuture<Receipt>>> submitAll(
      List<byte[]> transactions, Wait wait, String traceparent, Runnable onStored) {
    ByteBuffer batch =
        ByteBuffer.allocate(transactions.stream().mapToInt(it -> Integer.BYTES + it.length).sum());
    transactions.forEach(each -> batch.putInt(each.length).put(each));
    return api.post(
            TRANSACTIONS + "/batch" + wait.query(),
            batch.array(),
            traceHeader(traceparent),
            head -> head.firstValue("Sorcha-Stored").ifPresent(all -> onStored.run()))
        .thenApply(response -> {
          if (response instanceof List<?> outcomes && outcomes.size() == transactions.size()) {
            return outcomes.stream().map(HttpNodeCalls::receipt).toList();
          }
          throw Refusal.parse(502, "", -1).exception();
        });
  }

  private static CompletableFuture<Receipt> receipt(@Nullable Object json) {
    Map<?, ?> members = Json.members(json);
    return members.get("hash") instanceof String hash
        ? CompletableFuture.completedFuture(
            new Receipt(
                hash,
                Json.number(members, "sequence", 0),
                Json.flag(members, "already"),
                Json.flag(members, "reached"),
                Json.list(members, "nodes").stream().map(String::valueOf).toList()))
        : CompletableFuture.failedFuture(Refusal.of(members, 502, -1).exception());
  }

  @Override
  public CompletableFuture<PublishReceipt> publish(
      String topic, List<OutgoingMessage> messages, String key, Wait wait) {
    return new HttpTopics(api).publish(topic, messages, key, wait);
  }

  @Override
  public CompletableFuture<List<NodeCalls.Outcome>> publishAll(
      List<NodeCalls.Batch> batches,
      Wait wait,
      java.util.function.Consumer<List<NodeCalls.Outcome>> onStored) {
    return new HttpTopics(api).publishAll(batches, wait, onStored);
  }

  @Override
  public CompletableFuture<List<TopicStatistics>> topics() {
    return document("/api/v1/topics").thenApply(all -> rows(all, "topics", HttpTopics::statistics));
  }

  @Override
  public CompletableFuture<TopicPage> topicPage(String patterns, String after, int limit) {
    String path =
        "/api/v1/topics?topics=%s&after=%s&limit=%s"
            .formatted(
                URLEncoder.encode(patterns, StandardCharsets.UTF_8),
                URLEncoder.encode(after, StandardCharsets.UTF_8),
                limit);
    return document(path)
        .thenApply(page ->
            new TopicPage(
                rows(page, "topics", HttpTopics::statistics),
                Optional.ofNullable(page.get("next")).map(Object::toString)));
  }

  @Override
  public CompletableFuture<ValuesReceipt> replaceValues(
      String topic, Map<String, byte[]> values, long knownVersion) {
    return new HttpValues(api).replace(topic, values, knownVersion);
  }

  @Override
  public CompletableFuture<ValuesReceipt> updateValues(
      String topic, Map<String, Optional<byte[]>> changes) {
    return new HttpValues(api).update(topic, changes);
  }

  @Override
  public CompletableFuture<ValueTable> readValues(String topic, String origin, String key) {
    return new HttpValues(api).read(topic, origin, key);
  }

  @Override
  public CompletableFuture<Optional<TableUpdate>> watchValues(
      String topic, String origin, Optional<ValueTable> seen) {
    return new HttpValues(api).watch(topic, origin, seen);
  }

  @Override
  public CompletableFuture<?> reject(
      String subscriber, long position, String reason, boolean countsExcess) {
    return post(
        SUBSCRIBERS + "/" + subscriber + "/rejections" + (countsExcess ? "?countExcess=true" : ""),
        "{\"position\":" + position + ",\"reason\":" + Json.quote(reason) + "}");
  }

  @Override
  public CompletableFuture<Boolean> reportFailure(String subscriber, long sequence, String error) {
    return post(
            SUBSCRIBERS + "/" + subscriber + "/failures",
            "{\"sequence\":" + sequence + ",\"error\":" + Json.quote(error) + "}")
        .thenApply(noted -> !Boolean.FALSE.equals(Json.members(noted).get("pending")));
  }

  @Override
  public CompletableFuture<byte[]> find(String hash) {
    return get(hash, "");
  }

  @Override
  public CompletableFuture<TransactionStatus> status(String hash) {
    return get(hash, "/status?ask=false")
        .thenApply(HttpNodeCalls::members)
        .thenApply(status ->
            new TransactionStatus(
                Json.text(status, "hash", hash),
                Json.text(status, "stage", ""),
                (int) Json.number(status, "custody", 0),
                (int) Json.number(status, "attempts", 0),
                Json.text(status, "reason", ""),
                rows(status, "verdicts", HttpNodeCalls::verdict)));
  }

  private static Verdict verdict(Map<?, ?> row) {
    return new Verdict(
        Json.text(row, "subscriber", ""), Json.flag(row, "accepted"), Json.text(row, "reason", ""));
  }

  @Override
  public Source open(Query query) {
    String route =
        query.topics().isEmpty()
            ? "transactions/stream?raw=true&gaps=true&"
            : "messages/stream?topics="
                + query.topics()
                + "&strangers="
                + query.withStrangers()
                + "&raw=true&blocks=true&gaps=true&";
    if (!query.terms().accepted().isEmpty()) {
      route += "accept=" + String.join(",", query.terms().words()) + "&";
    }
    if (query.subscriber().isEmpty() && !query.topics().isEmpty()) {
      return events(route + "after=" + query.after() + "&afterId=" + query.afterHash(), query);
    }
    if (query.subscriber().isEmpty()) {
      return new PageSource(api, query.after(), query.afterHash(), query.terms().withEnvelopes());
    }
    route += "subscriber=" + query.subscriber().get();
    if (query.since().isPresent()) {
      route += "&since=" + Math.max(0, query.since().get().toEpochMilli());
    } else {
      route += "&after=" + (query.after() == Query.NEWEST ? "newest" : Math.max(0, query.after()));
    }
    if (query.terms().countsExcess() && !query.topics().isEmpty()) {
      route += "&countExcess=true";
    }
    if (query.terms().withEnvelopes()) {
      route += "&envelopes=true";
    }
    if (query.isShared()) {
      route +=
          "&shared=true&prefetch="
              + query.prefetch()
              + "&ackSeconds="
              + query.ackTimeout().toSeconds();
    } else {
      route +=
          query.window() == Query.AUTO_WINDOW ? "&autoWindow=true" : "&window=" + query.window();
    }
    return events(route, query);
  }

  private Source events(String route, Query query) {
    try {
      return EventSource.open(api, retrier, route, query.terms().withEnvelopes()).join();
    } catch (CompletionException failure) {
      throw Api.refusal(failure);
    }
  }

  @Override
  public CompletableFuture<?> acknowledge(String subscriber, long sequence) {
    return acknowledge(subscriber, sequence, OptionalLong.empty());
  }

  @Override
  public CompletableFuture<?> acknowledge(
      String subscriber, long sequence, OptionalLong rewoundAt) {
    return postAcknowledgement(subscriber, "\"sequence\":" + sequence, rewoundAt);
  }

  @Override
  public CompletableFuture<?> acknowledgeEach(String subscriber, List<Long> sequences) {
    return acknowledgeEach(subscriber, sequences, OptionalLong.empty());
  }

  @Override
  public CompletableFuture<?> acknowledgeEach(
      String subscriber, List<Long> sequences, OptionalLong rewoundAt) {
    String list = sequences.stream().map(String::valueOf).collect(Collectors.joining(","));
    return postAcknowledgement(subscriber, "\"sequences\":[" + list + "]", rewoundAt);
  }

  private CompletableFuture<?> postAcknowledgement(
      String subscriber, String member, OptionalLong rewoundAt) {
    String query = rewoundAt.isPresent() ? "?rewoundAt=" + rewoundAt.getAsLong() : "";
    return post(SUBSCRIBERS + "/" + subscriber + "/ack" + query, "{" + member + "}");
  }

  @Override
  public CompletableFuture<?> release(String subscriber, long sequence, Duration delay) {
    return post(
        SUBSCRIBERS + "/" + subscriber + "/release",
        "{\"sequences\":[" + sequence + "],\"delayMillis\":" + delay.toMillis() + "}");
  }

  @Override
  public CompletableFuture<Boolean> extend(String subscriber, long sequence) {
    return post(SUBSCRIBERS + "/" + subscriber + "/extend", "{\"sequences\":[" + sequence + "]}")
        .thenApply(json -> Json.number(Json.members(json), "extended", 1) > 0);
  }

  @Override
  public CompletableFuture<?> changeTopics(
      String subscriber, String topics, boolean withStrangers) {
    String list =
        Stream.of(topics.split(",", -1)).map(Json::quote).collect(Collectors.joining(","));
    return post(
        SUBSCRIBERS + "/" + subscriber + "/topics",
        "{\"topics\":[" + list + "],\"strangers\":" + withStrangers + "}");
  }

  @Override
  public CompletableFuture<?> judge(String hash, Verdict verdict) {
    return post(
        SUBSCRIBERS + "/" + verdict.subscriber() + "/verdicts",
        "{\"hash\":%s,\"accepted\":%s,\"reason\":%s}"
            .formatted(Json.quote(hash), verdict.accepted(), Json.quote(verdict.reason())));
  }

  @Override
  public CompletableFuture<List<Unjudged>> exchangeVerdicts(List<Judgement> verdicts, int limit) {
    return new HttpValidation(api).exchange(verdicts, limit);
  }

  @Override
  public CompletableFuture<byte[]> findUnjudged(String hash) {
    return new HttpValidation(api).find(hash);
  }

  @Override
  public CompletableFuture<?> confirmGap(String subscriber, long through) {
    return postAcknowledgement(subscriber, "\"gap\":" + through, OptionalLong.empty());
  }

  @Override
  public CompletableFuture<?> countExpired(String subscriber, long position) {
    return post(
        SUBSCRIBERS + "/" + subscriber + "/rejections?expired=true",
        "{\"position\":" + position + ",\"reason\":\"expired\"}");
  }

  @Override
  public CompletableFuture<List<SubscriberStatus>> subscribers() {
    return document(SUBSCRIBERS)
        .thenApply(all -> rows(all, "subscribers", HttpNodeCalls::subscriber));
  }

  private static SubscriberStatus subscriber(Map<?, ?> row) {
    return new SubscriberStatus(
        Json.text(row, "name", ""),
        Json.number(row, "acknowledged", 0),
        Json.number(row, "behind", 0),
        Json.flag(row, "streaming"),
        (int) Json.number(row, "workers", 0),
        Json.flag(row, "suspended"),
        Gap.of(row.get("pendingGap")));
  }

  @Override
  public CompletableFuture<?> removeSubscriber(String subscriber) {
    return api.delete(SUBSCRIBERS + "/" + subscriber);
  }

  @Override
  public CompletableFuture<Optional<RemovedSubscriber>> removeSubscriberWithReport(
      String subscriber) {
    return api.delete(SUBSCRIBERS + "/" + subscriber)
        .thenApply(HttpNodeCalls::members)
        .thenApply(HttpNodeCalls::removed);
  }

  private static Optional<RemovedSubscriber> removed(Map<?, ?> json) {
    return json.containsKey("behind")
        ? Optional.of(
            new RemovedSubscriber(
                Json.number(json, "acknowledged", 0),
                Json.number(json, "behind", 0),
                (int) Json.number(json, "rejected", 0)))
        : Optional.empty();
  }

  @Override
  public CompletableFuture<List<DeadLetterEntry>> deadLetters(long after) {
    return document(DEAD_LETTERS + "?after=" + after)
        .thenApply(page -> rows(page, "deadLetters", HttpNodeCalls::deadLetter));
  }

  private static DeadLetterEntry deadLetter(Map<?, ?> row) {
    return new DeadLetterEntry(
        Json.text(row, "hash", ""),
        Json.number(row, "sequence", 0),
        (int) Json.number(row, "size", 0),
        Instant.ofEpochMilli(Json.number(row, "acceptedAt", 0)),
        (int) Json.number(row, "attempts", 0),
        Json.text(row, "reason", ""));
  }

  @Override
  public CompletableFuture<Boolean> retryDeadLetter(String hash) {
    return changeDeadLetter("/retry", hash);
  }

  @Override
  public CompletableFuture<Boolean> discardDeadLetter(String hash) {
    return changeDeadLetter("/discard", hash);
  }

  private CompletableFuture<Boolean> changeDeadLetter(String action, String hash) {
    return post(DEAD_LETTERS + action, "{\"hashes\":[" + Json.quote(hash) + "]}")
        .thenApply(change -> Json.number(Json.members(change), "count", 0) > 0);
  }

  @Override
  public CompletableFuture<Health> health() {
    return document("/api/v1/health")
        .thenApply(health ->
            new Health(
                Json.text(health, "verdict", ""),
                Json.text(health, "summary", ""),
                rows(health, "findings", HttpNodeCalls::finding)));
  }

  private static Health.Finding finding(Map<?, ?> row) {
    return new Health.Finding(
        Json.text(row, "code", ""),
        Json.text(row, "severity", ""),
        Json.text(row, "cause", ""),
        Json.text(row, "remedy", ""));
  }

  /** Checks the hash first, because a text such as {@code stream} would select another route. */
  private CompletableFuture<byte[]> get(String hash, String suffix) {
    if (!HASH.matcher(hash).matches()) {
      String detail = "hash (expected: SHA-256 as 64 hex digits, Base64 or Base64url)";
      return CompletableFuture.failedFuture(new Refusal("BAD_HASH", 400, detail, -1).exception());
    }
    return api.get(TRANSACTIONS + "/" + URLEncoder.encode(hash, StandardCharsets.UTF_8) + suffix);
  }

  private CompletableFuture<Map<?, ?>> document(String path) {
    return api.get(path).thenApply(HttpNodeCalls::members);
  }

  private static Map<?, ?> members(byte[] body) {
    return Json.members(Json.parse(new String(body, StandardCharsets.UTF_8)));
  }

  private CompletableFuture<@Nullable Object> post(String path, String json) {
    return api.post(path, json.getBytes(StandardCharsets.UTF_8));
  }

  private static <T> List<T> rows(Map<?, ?> document, String name, Function<Map<?, ?>, T> reader) {
    return Json.list(document, name).stream().map(row -> reader.apply(Json.members(row))).toList();
  }
}
