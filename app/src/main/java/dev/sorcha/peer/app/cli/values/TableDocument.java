package dev.sorcha.peer.app.cli.values;

import dev.sorcha.peer.api.model.ValueJson;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.PayloadText;
import dev.sorcha.peer.values.TableJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the JSON documents that have a table, entry by entry. The largest table does not
 * fit into a command's memory as a tree.
 */
final class TableDocument {

  private static final String VALUES = "values";

  private TableDocument() {}

  /** Returns the body of a request that writes values. */
  static byte[] request(Map<String, byte[]> values, List<String> deleted, OptionalLong version) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try (JsonGenerator out = TableJson.PARSERS.createGenerator(ObjectWriteContext.empty(), body)) {
      out.writeStartObject();
      version.ifPresent(known -> out.writeNumberProperty("version", known));
      out.writeObjectPropertyStart(VALUES);
      values.forEach((key, value) -> out.writeName(key).writeRawValue(json(value)));
      deleted.stream().distinct().forEach(out::writeNullProperty);
      out.writeEndObject().writeEndObject();
    }
    return body.toByteArray();
  }

  /**
   * Passes on the entries of a response, and returns its other members.
   *
   * @throws IllegalArgumentException if it is not a table
   */
  static Document<ValueJson.Content> read(byte[] response, BiConsumer<String, byte[]> entries) {
    ObjectNode head = JsonNodeFactory.instance.objectNode();
    try (JsonParser in = TableJson.PARSERS.createParser(ObjectReadContext.empty(), response)) {
      if (in.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("not a JSON object");
      }
      while (in.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = in.currentName();
        if (in.nextToken() == JsonToken.START_OBJECT && name.equals(VALUES)) {
          readEntries(in, entries);
        } else {
          head.set(name, CliJson.read(in));
        }
      }
    } catch (JacksonException malformed) {
      throw new IllegalArgumentException("not JSON", malformed);
    }
    return Document.of(head, ValueJson.Content.class);
  }

  private static void readEntries(JsonParser in, BiConsumer<String, byte[]> entries) {
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String key = in.currentName();
      entries.accept(
          key,
          in.nextToken() == JsonToken.VALUE_STRING
              ? in.getString().getBytes(StandardCharsets.UTF_8)
              : PayloadText.decode(null, CliJson.read(in).path("data").asString("")));
    }
  }

  /** Prints a document in one line, which is safe for a terminal. */
  static void print(JsonNode head, Map<String, byte[]> values, LongOutput out) {
    ObjectNode empty = (ObjectNode) head.deepCopy();
    empty.putObject(VALUES);
    String start = CliJson.text(empty);
    out.append(start.substring(0, start.length() - "}}".length()));
    String comma = "";
    for (var entry : values.entrySet()) {
      out.append(
          CliJson.escapeInvisible(comma + quoted(entry.getKey()) + ":" + json(entry.getValue())));
      comma = ",";
    }
    out.line("}}");
  }

  private static String json(byte[] value) {
    return PayloadText.utf8(value)
        .map(TableDocument::quoted)
        .orElseGet(() -> "{\"data\":\"" + Base64.getEncoder().encodeToString(value) + "\"}");
  }

  private static String quoted(String text) {
    StringBuilder json = new StringBuilder("\"");
    JsonStringEncoder.getInstance().quoteAsString(text, json);
    return json.append('"').toString();
  }
}
