package dev.sorcha.peer.app.cli.json;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A JSON document from a node, in two views. Commands compute with its {@link #value}, a record of
 * the API. They print its {@link #json}, which has exactly the members that the node sent.
 *
 * <p>If the node leaves out a member, the record has zero, false, an empty value or, for a nested
 * record, null in its place. An instance belongs to one thread.
 */
public final class Document<T> {

  private final JsonNode json;
  private final Class<T> type;
  private @Nullable T value;

  private Document(JsonNode json, Class<T> type) {
    this.json = json;
    this.type = type;
  }

  /** Wraps a JSON object that has the members of this record type. */
  public static <T> Document<T> of(JsonNode json, Class<T> type) {
    return new Document<>(json, type);
  }

  /**
   * Parses a JSON object that has the members of this record type.
   *
   * @throws IllegalArgumentException if the bytes are not valid JSON
   */
  public static <T> Document<T> parse(byte[] bytes, Class<T> type) {
    return of(CliJson.parse(bytes), type);
  }

  /** Returns a nested record, or one with empty values if the node has left it out. */
  public static <R> R orEmpty(@Nullable R record, Class<R> type) {
    return record != null ? record : of(CliJson.MAPPER.createObjectNode(), type).value();
  }

  public JsonNode json() {
    return json;
  }

  /**
   * Returns the record. It is created on first use, so printing the JSON needs no reflection.
   *
   * @throws Mismatch if the JSON does not fit the record
   */
  public T value() {
    if (value == null) {
      if (!json.isObject()) {
        throw new Mismatch("not a JSON object");
      }
      try {
        value = CliJson.MAPPER.treeToValue(json, type);
      } catch (JacksonException other) {
        throw new Mismatch(other.getPathReference() + ": " + other.getOriginalMessage());
      }
    }
    return value;
  }

  /** The JSON is not what a node sends. */
  public static final class Mismatch extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    Mismatch(String message) {
      super(CliJson.escapeInvisible(message));
    }
  }

  /** Returns the elements of a member that is a list of records, each as a document of its own. */
  public <E> List<Document<E>> elements(String member, Class<E> elementType) {
    return json.path(member).valueStream().map(element -> of(element, elementType)).toList();
  }

  /** Whether the node has sent this member. */
  public boolean has(String member) {
    return json.hasNonNull(member);
  }
}
