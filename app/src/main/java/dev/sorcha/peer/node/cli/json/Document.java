package dev.sorcha.peer.node.cli.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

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
  private final RecordBinder binder = new RecordBinder();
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
    return record != null ? record : new RecordBinder().read(MissingNode.getInstance(), type);
  }

  public JsonNode json() {
    return json;
  }

  /** Returns the record. It is created on first use, so printing the JSON needs no reflection. */
  public T value() {
    if (value == null) {
      value = binder.read(json, type);
    }
    return value;
  }

  /** Returns the elements of a list of records, each as a document of its own. */
  public <E> List<Document<E>> elements(Function<T, List<E>> list, Class<E> elementType) {
    List<Document<E>> documents = new ArrayList<>();
    for (E element : list.apply(value())) {
      documents.add(of(binder.sourceOf(Objects.requireNonNull(element)), elementType));
    }
    return documents;
  }

  /** Whether the node has sent this member. */
  public boolean has(String member) {
    return json.hasNonNull(member);
  }
}
