package dev.sorcha.peer.client;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The latest values of one origin in one topic, as a node knows them.
 *
 * @param version rises with each write of the origin
 * @param complete false if the node has missed a change, so that keys may be missing or outdated. A
 *     complete table is one that the origin once had, which need not be its newest
 * @param confirmedAt when the origin published the last message that the node has accepted
 * @param etag differs whenever the values, the version or the completeness do
 * @param values the bytes of each key, without a copy
 */
public record ValueTable(
    String topic,
    Message.Origin origin,
    long version,
    boolean complete,
    Instant confirmedAt,
    String etag,
    Map<String, byte[]> values) {

  /** Makes the map unmodifiable. */
  public ValueTable {
    values = Collections.unmodifiableMap(values);
  }

  /** Returns the value of a key as UTF-8 text; empty if the table lacks the key. */
  public Optional<String> text(String key) {
    return Optional.ofNullable(values.get(key)).map(it -> new String(it, StandardCharsets.UTF_8));
  }

  /** Returns all values as UTF-8 text. */
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    values.forEach((key, value) -> texts.put(key, new String(value, StandardCharsets.UTF_8)));
    return Collections.unmodifiableMap(texts);
  }

  /** Leaves out the keys and values. */
  @Override
  public String toString() {
    return "%s table of %s from %s, version %s"
        .formatted(
            complete ? "complete" : "incomplete",
            topic,
            origin.name().isEmpty() ? origin.id() : origin.name(),
            version);
  }
}
