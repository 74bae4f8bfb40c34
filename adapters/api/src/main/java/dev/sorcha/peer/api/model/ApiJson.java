package dev.sorcha.peer.api.model;

import dev.sorcha.peer.base.loop.NodeClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Writes records as JSON, with their components in the order of declaration. */
public final class ApiJson {

  public static final String TYPE = "application/json";
  public static final String PROBLEM_TYPE = "application/problem+json";

  private static final JsonMapper MAPPER =
      JsonMapper.builder().disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY).build();

  private static final JsonMapper STRICT =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private ApiJson() {}

  public static byte[] bytes(Object value) {
    return MAPPER.writeValueAsBytes(value);
  }

  /** Writes a document for people, with a line end at its end. */
  public static byte[] indented(Object value) {
    String text = MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(value);
    return (text + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a record as a tree, which can be changed. */
  public static ObjectNode tree(Object value) {
    return MAPPER.valueToTree(value);
  }

  /**
   * Parses a caller's JSON and refuses duplicate members.
   *
   * @throws tools.jackson.core.JacksonException if it is not JSON
   */
  public static JsonNode parseStrictly(byte[] text) {
    return STRICT.readTree(text);
  }

  /** Converts a time to Unix milliseconds, or null. */
  public static @Nullable Long millis(Optional<Instant> time) {
    return time.isPresent() ? NodeClock.shownMillis(time.get()) : null;
  }

  /**
   * Converts a duration to milliseconds with three decimals, or null. Latencies within one machine
   * are below 1 ms.
   */
  public static @Nullable Double fractionalMillis(Optional<Duration> time) {
    return time.isPresent() ? Math.round(time.get().toNanos() / 1e3) / 1e3 : null;
  }
}
