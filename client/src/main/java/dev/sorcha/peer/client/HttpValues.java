package dev.sorcha.peer.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps the calls about tables of values to the routes of the node's HTTP API. */
final class HttpValues {

  private static final String PATH = "/api/v1/values/";
  private static final int NOT_MODIFIED = 304;

  private final Api api;

  HttpValues(Api api) {
    this.api = api;
  }

  CompletableFuture<ValuesReceipt> replace(
      String topic, Map<String, byte[]> values, long knownVersion) {
    String version = knownVersion > 0 ? ",\"version\":" + knownVersion : "";
    return write("PUT", topic, body(values, HttpValues::json, version));
  }

  CompletableFuture<ValuesReceipt> update(String topic, Map<String, Optional<byte[]>> changes) {
    return write(
        "PATCH", topic, body(changes, value -> value.map(HttpValues::json).orElse("null"), ""));
  }

  private CompletableFuture<ValuesReceipt> write(String method, String topic, byte[] body) {
    return api.sendJson(method, PATH + topic, body)
        .handle((response, failure) -> {
          if (failure != null) {
            throw Api.refusal(failure);
          }
          Map<?, ?> json = Json.members(response);
          requireValid(json.get("version") instanceof Long);
          return new ValuesReceipt(
              Json.number(json, "version", 0),
              Json.number(json, "added", 0),
              Json.number(json, "changed", 0),
              Json.number(json, "deleted", 0),
              Json.number(json, "keys", 0),
              Json.flag(json, "published"));
        });
  }

  /** See {@link NodeCalls#readValues}. */
  CompletableFuture<ValueTable> read(String topic, String origin, String key) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    add("origin", origin, query);
    add("key", key, query);
    return get(
        PATH + topic + query,
        HttpValues::tableOf,
        refusal -> {
          throw refusal;
        });
  }

  /** See {@link NodeCalls#watchValues}. */
  CompletableFuture<Optional<NodeCalls.TableUpdate>> watch(
      String topic, String origin, Optional<ValueTable> seen) {
    StringJoiner query = new StringJoiner("&", "?", "");
    add("origin", origin, query);
    add("after", seen.map(ValueTable::etag).orElse("none"), query);
    seen.ifPresent(
        it -> query.add("confirmedAt=" + it.confirmedAt().toEpochMilli()).add("changes=true"));
    return get(
        PATH + topic + query,
        json -> Optional.of(updateOf(json, seen)),
        refusal -> {
          if (refusal.status() != NOT_MODIFIED) {
            throw refusal;
          }
          return Optional.empty();
        });
  }

  /** Cancelling the result ends the request. */
  private <T> CompletableFuture<T> get(
      String path, Function<Map<?, ?>, T> parse, Function<PeerException, T> onRefusal) {
    CompletableFuture<byte[]> request = api.get(path);
    CompletableFuture<T> result =
        request.handle((body, failure) ->
            failure == null
                ? parse.apply(Json.object(new String(body, UTF_8)))
                : onRefusal.apply(Api.refusal(failure)));
    var _ = result.whenComplete((table, failure) -> request.cancel(true));
    return result;
  }

  private static NodeCalls.TableUpdate updateOf(Map<?, ?> json, Optional<ValueTable> seen) {
    Object base = json.get("base");
    requireValid(base == null || seen.filter(it -> it.etag().equals(base)).isPresent());
    List<?> deleted = json.get("deleted") instanceof List<?> keys ? keys : List.of();
    return new NodeCalls.TableUpdate(
        tableOf(json), base == null, deleted.stream().map(String::valueOf).toList());
  }

  private static void add(String name, String value, StringJoiner query) {
    if (!value.isEmpty()) {
      query.add(name + "=" + URLEncoder.encode(value, UTF_8).replace("+", "%20"));
    }
  }

  /** The page of a proxy must not pass for an empty table. */
  private static ValueTable tableOf(Map<?, ?> json) {
    requireValid(json.get("values") instanceof Map && !Json.text(json, "etag", "").isEmpty());
    Map<String, byte[]> values = new LinkedHashMap<>();
    Json.members(json.get("values"))
        .forEach((key, value) -> values.put(String.valueOf(key), bytesOf(value)));
    return new ValueTable(
        Json.text(json, "topic", ""),
        Message.originOf(json.get("origin")),
        Json.number(json, "version", 0),
        Json.flag(json, "complete"),
        Instant.ofEpochMilli(Json.number(json, "confirmedAt", 0)),
        Json.text(json, "etag", ""),
        values);
  }

  private static byte[] bytesOf(@Nullable Object value) {
    if (value instanceof String text) {
      return text.getBytes(UTF_8);
    }
    requireValid(Json.members(value).get("data") instanceof String);
    return Base64.getDecoder().decode(Json.text(Json.members(value), "data", ""));
  }

  private static void requireValid(boolean isValid) {
    if (!isValid) {
      throw Refusal.parse(502, "the response does not match the request", -1).exception();
    }
  }

  private static <T> byte[] body(Map<String, T> values, Function<T, String> toJson, String rest) {
    StringBuilder body = new StringBuilder("{\"values\":{");
    String separator = "";
    for (Map.Entry<String, T> each : values.entrySet()) {
      body.append(separator).append(Json.quote(each.getKey()));
      body.append(':').append(toJson.apply(each.getValue()));
      separator = ",";
    }
    return body.append('}').append(rest).append('}').toString().getBytes(UTF_8);
  }

  /** Returns the shorter form, because escapes can make a text six times as long. */
  private static String json(byte[] value) {
    String data = "{\"data\":\"" + Base64.getEncoder().encodeToString(value) + "\"}";
    String text = new String(value, UTF_8);
    if (!Arrays.equals(text.getBytes(UTF_8), value)) {
      return data;
    }
    String quoted = Json.quote(text);
    return quoted.length() - text.length() + value.length <= data.length() ? quoted : data;
  }
}
