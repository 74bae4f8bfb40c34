package dev.sorcha.peer.api.schema;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.ValueJson;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Describes records in JSON Schema, as {@link ApiJson} reads and writes them. The document of a
 * request is described in place, and all other records have names and are referred to.
 */
public final class Schemas {

  /** Where a record appears, which decides what its nullable members mean. */
  private enum Use {
    /** They are present as null, unless the writer leaves them out. */
    ANSWER,
    /** They may be absent. */
    REQUEST,
    /** They may be absent or null. */
    INSIDE_REQUEST
  }

  private final Map<String, Object> named = new TreeMap<>();
  private final Map<String, Class<?>> owners = new LinkedHashMap<>();
  private final Map<Class<?>, Use> firstUses = new LinkedHashMap<>();

  /** Returns the schemas to which the others refer, by name. */
  public Map<String, Object> named() {
    return named;
  }

  /** Describes a document of a request. A nullable member may be absent. */
  public Map<String, Object> request(Class<?> document) {
    return object(document, Use.REQUEST);
  }

  /** Describes a document of an answer. */
  public Map<String, Object> answer(Class<?> document) {
    return of(document, Use.ANSWER);
  }

  private Map<String, Object> of(Type type, Use use) {
    if (type instanceof ParameterizedType generic) {
      Type last = generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1];
      return Collection.class.isAssignableFrom((Class<?>) generic.getRawType())
          ? schema("type", "array", "items", of(last, use))
          : schema("type", "object", "additionalProperties", of(last, use));
    }
    Class<?> plain = (Class<?>) type;
    if (plain == String.class) {
      return schema("type", "string");
    }
    if (plain == boolean.class || plain == Boolean.class) {
      return schema("type", "boolean");
    }
    if (plain == int.class || plain == Integer.class) {
      return schema("type", "integer", "format", "int32");
    }
    if (plain == long.class || plain == Long.class) {
      return schema("type", "integer", "format", "int64");
    }
    if (plain == double.class || plain == Double.class) {
      return schema("type", "number");
    }
    if (plain == Map.class) {
      return schema("type", "object");
    }
    if (plain == ValueJson.Data.class || plain == ValueJson.DataOrNull.class) {
      Map<String, Object> text = schema("type", "string");
      return schema(
          "oneOf",
          List.of(
              plain == ValueJson.Data.class ? text : orNull(text),
              reference(ValueJson.Data.class, use)));
    }
    if (plain.isRecord()) {
      return reference(plain, use);
    }
    if (plain.isSealed()) {
      return schema(
          "oneOf",
          Stream.of(plain.getPermittedSubclasses()).map(it -> reference(it, use)).toList());
    }
    throw new IllegalStateException("no schema for " + plain);
  }

  private Map<String, Object> reference(Class<?> type, Use use) {
    if (firstUses.computeIfAbsent(type, _ -> use) != use
        && !NullableComponents.of(type).isEmpty()) {
      throw new IllegalStateException(
          type + " has nullable members, so requests and answers cannot share it");
    }
    String name = name(type);
    Class<?> owner = owners.putIfAbsent(name, type);
    if (owner == null) {
      named.put(name, object(type, use));
    } else if (owner != type) {
      throw new IllegalStateException(type + " and " + owner + " have the same name");
    }
    return schema("$ref", "#/components/schemas/" + name);
  }

  /** Returns the name of the record, preceded by that of the class around it. */
  private static String name(Class<?> type) {
    Class<?> around = type.getEnclosingClass();
    String name = (around == null ? "" : around.getSimpleName()) + type.getSimpleName();
    return name.replaceAll("Json|Routes?", "").replaceAll("^(\\w+)\\1$", "$1");
  }

  private Map<String, Object> object(Class<?> type, Use use) {
    Map<String, Object> properties = new LinkedHashMap<>();
    List<String> required = new ArrayList<>();
    Set<String> nullables = NullableComponents.of(type);
    for (RecordComponent part : type.getRecordComponents()) {
      Map<String, Object> schema =
          of(part.getGenericType(), use == Use.ANSWER ? Use.ANSWER : Use.INSIDE_REQUEST);
      KnownValues.of(name(type), part.getName())
          .ifPresent(values -> schema.put(KnownValues.KEYWORD, values));
      boolean nullable = nullables.contains(part.getName());
      boolean optional = nullable && (use != Use.ANSWER || isLeftOut(part, type));
      if (!optional) {
        required.add(part.getName());
      }
      boolean mayBeNull = nullable && (!optional || use == Use.INSIDE_REQUEST);
      properties.put(part.getName(), mayBeNull ? orNull(schema) : schema);
    }
    Map<String, Object> object = schema("type", "object", "properties", properties);
    if (!required.isEmpty()) {
      object.put("required", required);
    }
    return object;
  }

  /** Whether the writer leaves out a null member. */
  private static boolean isLeftOut(RecordComponent part, Class<?> type) {
    return Stream.<AnnotatedElement>of(part.getAccessor(), type)
        .map(element -> Optional.ofNullable(element.getAnnotation(JsonInclude.class)))
        .flatMap(Optional::stream)
        .anyMatch(include -> include.value() == JsonInclude.Include.NON_NULL);
  }

  private static Map<String, Object> orNull(Map<String, Object> schema) {
    if (schema.get("type") instanceof String type) {
      Map<String, Object> either = new LinkedHashMap<>(schema);
      either.put("type", List.of(type, "null"));
      return either;
    }
    return schema("oneOf", List.of(schema, schema("type", "null")));
  }

  public static Map<String, Object> schema(String key, Object value) {
    Map<String, Object> schema = new LinkedHashMap<>();
    schema.put(key, value);
    return schema;
  }

  public static Map<String, Object> schema(
      String key, Object value, String next, Object nextValue) {
    Map<String, Object> schema = schema(key, value);
    schema.put(next, nextValue);
    return schema;
  }
}
