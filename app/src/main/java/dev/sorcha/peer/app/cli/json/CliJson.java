package dev.sorcha.peer.app.cli.json;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.sorcha.peer.core.model.PrintableText;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads JSON, and prints it on one line. */
public final class CliJson {

  /** Enough for a message of 64 MiB in Base64. */
  public static final int MAX_DOCUMENT_BYTES = 96 << 20;

  static final JsonMapper MAPPER = mapper();

  private CliJson() {}

  /** Creates a mapper that reads missing and null members as {@link Document} describes. */
  private static JsonMapper mapper() {
    StreamReadConstraints limits =
        StreamReadConstraints.builder().maxStringLength(MAX_DOCUMENT_BYTES).build();
    JsonMapper.Builder mapper =
        JsonMapper.builder(JsonFactory.builder().streamReadConstraints(limits).build())
            .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
    JsonSetter.Value empty = JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY, Nulls.SKIP);
    for (Class<?> type : List.of(String.class, List.class, Map.class)) {
      mapper.withConfigOverride(type, override -> override.setNullHandling(empty));
    }
    return mapper.build();
  }

  /** Prints an object: {@code schema} first, then the other members by name. */
  public static String line(Map<String, ?> members) {
    ObjectNode object = MAPPER.createObjectNode().putPOJO("schema", members.get("schema"));
    new TreeMap<>(members).forEach(object::putPOJO);
    return text(object);
  }

  /** Converts a record of the API to a JSON object. */
  public static ObjectNode object(Record record) {
    return MAPPER.valueToTree(record);
  }

  /** Formats the body of a request. It leaves out null members. */
  public static String request(Record body) {
    return text(object(body).removeNulls());
  }

  /** Prints a value in one line, which is safe for a terminal. */
  public static String text(JsonNode json) {
    // Such characters occur only in strings.
    return escapeInvisible(MAPPER.writeValueAsString(json));
  }

  /**
   * Reads one value.
   *
   * @throws IllegalArgumentException if the bytes are not valid JSON
   */
  public static JsonNode parse(byte[] bytes) {
    try {
      return MAPPER.readTree(bytes);
    } catch (JacksonException malformed) {
      throw new IllegalArgumentException("not JSON: " + malformed.getOriginalMessage(), malformed);
    }
  }

  /** Reads the value at the current token. */
  public static JsonNode read(JsonParser in) {
    return MAPPER.reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(in);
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
