package dev.sorcha.peer.node.cli.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts between JSON trees and the records of the API. It replaces Jackson's mapper, whose start
 * would cost a command 0.2 to 0.5 s of CPU time, even with the start-up cache.
 *
 * <p>Reading is lenient. Unknown members are ignored. A missing or null member becomes zero, false,
 * or an empty string, list or map; a boxed value or a record becomes null.
 */
final class RecordBinder {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final IdentityHashMap<Object, JsonNode> sources = new IdentityHashMap<>();

  /** Creates a record from the members of a JSON object. */
  <T> T read(JsonNode json, Class<T> type) {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    @Nullable Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      values[i] = value(json.path(components[i].getName()), components[i].getGenericType());
    }
    try {
      Constructor<T> constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      T record = constructor.newInstance(values);
      sources.put(record, json);
      return record;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + type.getName(), e);
    }
  }

  /** Returns the JSON from which this binder has created a record. */
  JsonNode sourceOf(Object record) {
    return Objects.requireNonNull(sources.get(record), "the record is from another document");
  }

  private @Nullable Object value(JsonNode json, Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      if (generic.getRawType().equals(List.class)) {
        return list(json, arguments[0]);
      }
      if (generic.getRawType().equals(Map.class)) {
        return map(json, arguments[1]);
      }
    }
    if (type instanceof Class<?> record && record.isRecord()) {
      return json.isObject() ? read(json, record) : null;
    }
    return switch (type.getTypeName()) {
      case "java.lang.String" -> json.isNull() ? "" : json.asString("");
      case "int" -> json.isNumber() ? json.asInt(0) : 0;
      case "long" -> json.isNumber() ? json.asLong(0) : 0;
      case "double" -> json.isNumber() ? json.asDouble(0) : 0;
      case "boolean" -> json.isBoolean() && json.booleanValue();
      case "java.lang.Integer" -> json.isNumber() ? json.asInt(0) : null;
      case "java.lang.Long" -> json.isNumber() ? json.asLong(0) : null;
      case "java.lang.Double" -> json.isNumber() ? json.asDouble(0) : null;
      case "java.lang.Boolean" -> json.isBoolean() ? json.booleanValue() : null;
      default -> throw new IllegalStateException("cannot read JSON as " + type.getTypeName());
    };
  }

  private List<Object> list(JsonNode json, Type elementType) {
    List<Object> list = new ArrayList<>();
    for (JsonNode element : json) {
      Object value = value(element, elementType);
      if (value != null) {
        list.add(value);
      }
    }
    return list;
  }

  private Map<String, Object> map(JsonNode json, Type valueType) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      Object value = value(member.getValue(), valueType);
      if (value != null) {
        map.put(member.getKey(), value);
      }
    }
    return map;
  }

  /** Converts a record to a JSON object, with its components in the order of their declaration. */
  static ObjectNode write(Record record) {
    ObjectNode json = NODES.objectNode();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      try {
        json.set(component.getName(), tree(component.getAccessor().invoke(record)));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + component, e);
      }
    }
    return json;
  }

  private static JsonNode tree(@Nullable Object value) {
    return switch (value) {
      case null -> NODES.nullNode();
      case Record record -> write(record);
      case List<?> list -> NODES.arrayNode().addAll(list.stream().map(RecordBinder::tree).toList());
      default -> CliJson.tree(value);
    };
  }
}
