package dev.sorcha.peer.node.cli.json;

import dev.sorcha.peer.core.model.PrintableText;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads JSON, and prints it on one line.
 *
 * <p>Trees are read and written token by token, because starting a mapper costs a command 0.2 s of
 * CPU time. Only unusual values need the mapper.
 */
public final class CliJson {

  /** Enough for a message of 64 MiB in Base64. */
  public static final int MAX_DOCUMENT_BYTES = 96 << 20;

  private static final JsonFactory TOKENS =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(MAX_DOCUMENT_BYTES).build())
          .build();
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private CliJson() {}

  /** Holds the mapper, so that it is created only when it is needed. */
  private static final class Mapper {
    static final JsonMapper ANY = new JsonMapper();
  }

  /** Prints an object: {@code schema} first, then the other members by name. */
  public static String line(Map<String, ?> members) {
    ObjectNode object = NODES.objectNode();
    object.set("schema", tree(members.get("schema")));
    new TreeMap<>(members).forEach((name, value) -> object.set(name, tree(value)));
    return text(object);
  }

  /** Converts a record of the API to a JSON object. */
  public static ObjectNode object(Record record) {
    return RecordBinder.write(record);
  }

  /** Formats the body of a request. It leaves out null members. */
  public static String request(Record body) {
    return text(object(body).removeNulls());
  }

  static JsonNode tree(@Nullable Object value) {
    return switch (value) {
      case JsonNode json -> json;
      case String text -> NODES.stringNode(text);
      case Integer number -> NODES.numberNode((int) number);
      case Long number -> NODES.numberNode((long) number);
      case Boolean fact -> NODES.booleanNode(fact);
      case null, default -> Mapper.ANY.valueToTree(value);
    };
  }

  /** Prints a value in one line, which is safe for a terminal. */
  public static String text(JsonNode json) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = TOKENS.createGenerator(ObjectWriteContext.empty(), text)) {
      write(json, out);
    }
    // Such characters occur only in strings.
    return escapeInvisible(text.toString());
  }

  private static void write(JsonNode json, JsonGenerator out) {
    switch (json.getNodeType()) {
      case OBJECT -> {
        out.writeStartObject();
        json.properties()
            .forEach(member -> {
              out.writeName(member.getKey());
              write(member.getValue(), out);
            });
        out.writeEndObject();
      }
      case ARRAY -> {
        out.writeStartArray();
        json.forEach(element -> write(element, out));
        out.writeEndArray();
      }
      case STRING -> out.writeString(json.stringValue());
      case BOOLEAN -> out.writeBoolean(json.booleanValue());
      case NULL -> out.writeNull();
      case NUMBER -> {
        switch (json.numberType()) {
          case INT, LONG -> out.writeNumber(json.longValue());
          case DOUBLE -> out.writeNumber(json.doubleValue());
          default -> out.writeRawValue(json.toString());
        }
      }
      case MISSING, BINARY, POJO -> out.writeRawValue(json.toString());
    }
  }

  /**
   * Reads one value.
   *
   * @throws IllegalArgumentException if the bytes are not valid JSON
   */
  public static JsonNode parse(byte[] bytes) {
    try (JsonParser in = TOKENS.createParser(ObjectReadContext.empty(), bytes)) {
      if (in.nextToken() != null) {
        JsonNode value = read(in);
        if (in.nextToken() == null) {
          return value;
        }
      }
    } catch (JacksonException malformed) {
      throw new IllegalArgumentException("not JSON: " + malformed.getOriginalMessage(), malformed);
    }
    return unusual(bytes);
  }

  /** Lets the mapper handle empty input and input with several values. */
  private static JsonNode unusual(byte[] bytes) {
    try {
      return Mapper.ANY.readTree(bytes);
    } catch (JacksonException malformed) {
      throw new IllegalArgumentException("not JSON: " + malformed.getOriginalMessage(), malformed);
    }
  }

  /** Reads the value at the current token. */
  public static JsonNode read(JsonParser in) {
    JsonToken token = in.currentToken();
    return switch (token) {
      case START_OBJECT -> {
        ObjectNode object = NODES.objectNode();
        while (in.nextToken() != JsonToken.END_OBJECT) {
          String name = in.currentName();
          in.nextToken();
          object.set(name, read(in));
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          array.add(read(in));
        }
        yield array;
      }
      case VALUE_STRING -> NODES.stringNode(in.getString());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(token == JsonToken.VALUE_TRUE);
      case VALUE_NULL -> NODES.nullNode();
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(in.getDoubleValue());
      case VALUE_NUMBER_INT ->
          switch (in.getNumberType()) {
            case INT -> NODES.numberNode(in.getIntValue());
            case LONG -> NODES.numberNode(in.getLongValue());
            default -> (JsonNode) NODES.numberNode(in.getBigIntegerValue());
          };
      default -> throw new IllegalStateException("token " + token);
    };
  }

  /** Escapes, as JSON does, the characters that could move the cursor, or hide or reorder text. */
  public static String escapeInvisible(String text) {
    StringBuilder out = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); ) {
      int codePoint = text.codePointAt(at);
      at += Character.charCount(codePoint);
      if (PrintableText.isPrintable(codePoint)) {
        out.appendCodePoint(codePoint);
        continue;
      }
      for (char unit : Character.toChars(codePoint)) {
        switch (unit) {
          case '\n' -> out.append("\\n");
          case '\r' -> out.append("\\r");
          case '\t' -> out.append("\\t");
          default -> out.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      }
    }
    return out.toString();
  }
}
