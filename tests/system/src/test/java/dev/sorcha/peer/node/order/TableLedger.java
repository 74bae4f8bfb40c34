package dev.sorcha.peer.node.order;

import static java.net.URLEncoder.encode;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes one origin's table of values, and keeps its own record of every version. Each reading is
 * judged by that record: a complete table must have exactly the values of its version.
 */
final class TableLedger {
  private static final List<String> WORDS =
      List.of("tea", "Müsli", "牛乳", "a \"b\"", "c\\d", "e, f", "<g>", "🍵", "null", "0");

  /** A table as a node returns it. */
  record Reading(long version, boolean isComplete, long confirmedAt, Map<String, String> values) {}

  final Site origin;
  final String topic;
  private final Random random;
  private final NavigableMap<Long, Map<String, String>> versions = new TreeMap<>();

  /** What the origin has, which is not the newest version after a rollback. */
  private Map<String, String> values = Map.of();

  private int drawn;

  TableLedger(Site origin, String topic, Random random) {
    this.origin = origin;
    this.topic = topic;
    this.random = random;
  }

  long version() {
    return versions.lastKey();
  }

  Map<String, String> values() {
    return values;
  }

  /** Draws prices that take about 50 bytes of JSON each. */
  Map<String, String> drawPrices(int count) {
    Map<String, String> prices = new HashMap<>();
    for (int i = 0; i < count; i++) {
      prices.put(
          String.format(Locale.ROOT, "article/%013d", 4_000_000_000_000L + 7_919L * i),
          String.format(
              Locale.ROOT,
              "%.2f EUR per %d g net",
              1 + random.nextInt(900) / 100.0,
              100 + random.nextInt(900)));
    }
    return prices;
  }

  /** Replaces the table with a few new keys. */
  void replace() throws Exception {
    Map<String, String> table = new HashMap<>();
    for (int left = random.nextInt(5, 20); left > 0; left--) {
      table.put(drawText(), drawText());
    }
    replace(table);
  }

  void replace(Map<String, String> table) throws Exception {
    record(write("PUT", table), table);
  }

  /** Adds one key, changes another and deletes a third. */
  void change() throws Exception {
    List<String> keys = new ArrayList<>(new TreeMap<>(values).keySet());
    Map<String, @Nullable String> changes = new HashMap<>();
    changes.put(drawText(), drawText());
    changes.put(keys.remove(random.nextInt(keys.size())), drawText());
    changes.put(keys.remove(random.nextInt(keys.size())), null);
    change(changes);
  }

  void change(Map<String, ? extends @Nullable String> changes) throws Exception {
    Map<String, String> table = new HashMap<>(values);
    changes.forEach((key, value) -> table.compute(key, (_, _) -> value));
    record(write("PATCH", changes), table);
  }

  private String drawText() {
    return WORDS.get(random.nextInt(WORDS.size())) + " " + ++drawn;
  }

  /** Sends a write once, and records nothing. */
  HttpResponse<String> attempt(String method, Map<String, ?> members) throws Exception {
    String body = JsonMapper.shared().writeValueAsString(Map.of("values", members));
    return origin.client().call(method, "/values/" + topic, body);
  }

  private long write(String method, Map<String, ?> members) throws Exception {
    HttpResponse<String> response = attempt(method, members);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonMapper.shared().readTree(response.body()).required("version").asLong();
  }

  /** Records a write, whose version must exceed all earlier ones. */
  void record(long version, Map<String, String> table) {
    assertThat(versions.tailMap(version, true).keySet())
        .as("versions from %d on", version)
        .isEmpty();
    values = new HashMap<>(table);
    versions.put(version, values);
  }

  /** Notes that the origin has forgotten its writes after this version. */
  void rollBackTo(long version) {
    values = versions.getOrDefault(version, Map.of());
  }

  /** Returns the path that reads the table, or one key of it. */
  String path(Optional<String> key) {
    return "/values/%s?origin=%s%s"
        .formatted(topic, origin.name, key.map(it -> "&key=" + encode(it, UTF_8)).orElse(""));
  }

  /** Reads and judges the table at a node; empty if that says it is unknown. */
  Optional<Reading> readAt(Site reader) throws Exception {
    JsonNode table = reader.get(path(Optional.empty()));
    if (table.has("code")) {
      assertThat(table.required("code").asString()).as("%s", table).isEqualTo("TABLE_UNKNOWN");
      return Optional.empty();
    }
    Map<String, String> found = new HashMap<>();
    table.required("values").forEachEntry((key, value) -> found.put(key, value.stringValue()));
    Reading reading =
        new Reading(
            table.required("version").asLong(),
            table.required("complete").asBoolean(),
            table.required("confirmedAt").asLong(),
            found);
    assertThat(versions.keySet()).as("the versions of " + origin.name).contains(reading.version());
    // A plain comparison, because the usual one takes minutes for a large table.
    assertThat(!reading.isComplete() || found.equals(versions.get(reading.version())))
        .withFailMessage(() ->
            "%s has other values than its origin had: %.2000s".formatted(reader.name, reading))
        .isTrue();
    return Optional.of(reading);
  }

  /** Waits until a node has the newest version, and returns its table. */
  Reading awaitVersionAt(Site reader) throws Exception {
    await(reader, it -> it.version() == version());
    return readAt(reader).orElseThrow();
  }

  /** Waits until these nodes have the newest table, complete. */
  void awaitAt(Site... readers) {
    for (Site reader : readers) {
      await(reader, it -> it.isComplete() && it.version() == version());
    }
  }

  /** Judges each state on the way once, because a large table is expensive to read. */
  private void await(Site reader, Predicate<Reading> condition) {
    Set<String> judged = new HashSet<>();
    reader.waitUntil(
        "has version " + version(),
        () ->
            judged.add(reader.get(path(Optional.of("any"))).path("etag").asString(""))
                && readAt(reader).filter(condition).isPresent());
  }
}
