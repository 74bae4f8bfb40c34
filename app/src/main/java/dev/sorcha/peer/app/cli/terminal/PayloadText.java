package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.app.cli.json.CliJson;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats the content of transactions and messages, which comes from other nodes. */
public final class PayloadText {

  /** A longer text is cut. */
  private static final int MAX_CHARACTERS = 65_536;

  private static final int HEX_BYTES = 16;
  private static final int MAX_DUMP_BYTES = 4_096;

  private PayloadText() {}

  /**
   * Returns the bytes that a JSON document has either as text or in Base64.
   *
   * @throws IllegalArgumentException if the data is not Base64
   */
  public static byte[] decode(@Nullable String text, @Nullable String data) {
    return data == null || data.isEmpty()
        ? Objects.requireNonNullElse(text, "").getBytes(StandardCharsets.UTF_8)
        : Base64.getDecoder().decode(data);
  }

  /**
   * Adds bytes to a JSON object: as {@code text} if they are UTF-8, and otherwise as {@code data}.
   */
  public static ObjectNode put(ObjectNode json, byte[] payload) {
    return utf8(payload)
        .map(text -> json.put("text", text))
        .orElseGet(() -> json.put("data", Base64.getEncoder().encodeToString(payload)));
  }

  /** Formats the headers in brackets, and then the payload, in one line. */
  public static String line(Map<String, String> headers, byte[] payload) {
    return headers(headers) + line(payload, payload.length);
  }

  /** Formats each header in brackets, with a space after it. */
  public static String headers(Map<String, String> headers) {
    StringBuilder text = new StringBuilder();
    headers.forEach(
        (name, value) -> text.append('[').append(escape(name + "=" + value)).append("] "));
    return text.toString();
  }

  /**
   * Formats a payload in one line.
   *
   * @param start all of its bytes, or the first ones
   */
  public static String line(byte[] start, int sizeBytes) {
    if (sizeBytes == 0) {
      return "(empty)";
    }
    String size = Formats.count(sizeBytes, "byte");
    Optional<String> text = readable(start);
    if (text.isEmpty()) {
      String hex = HexFormat.of().formatHex(start, 0, Math.min(start.length, HEX_BYTES));
      return "(binary, " + size + ") " + hex + (sizeBytes > HEX_BYTES ? "..." : "");
    }
    boolean isWhole = start.length == sizeBytes && text.get().length() <= MAX_CHARACTERS;
    return escape(beginning(text.get())) + (isWhole ? "" : "... (" + size + ")");
  }

  /** Formats a payload as lines of text, or as a hex dump. */
  public static List<String> lines(byte[] payload) {
    Optional<String> text = readable(payload);
    List<String> lines = new ArrayList<>();
    text.ifPresentOrElse(
        all ->
            beginning(all)
                .lines()
                .map(line -> CliJson.escapeInvisible(line.replace("\t", "    ")))
                .forEach(lines::add),
        () -> lines.addAll(dump(payload)));
    if (text.map(all -> all.length() > MAX_CHARACTERS).orElse(payload.length > MAX_DUMP_BYTES)) {
      lines.add("... (shortened; redirect the output to get all bytes)");
    }
    return lines;
  }

  private static List<String> dump(byte[] payload) {
    List<String> lines = new ArrayList<>();
    for (int at = 0; at < Math.min(payload.length, MAX_DUMP_BYTES); at += HEX_BYTES) {
      int end = Math.min(payload.length, at + HEX_BYTES);
      StringBuilder letters = new StringBuilder();
      for (int i = at; i < end; i++) {
        letters.append(payload[i] >= ' ' && payload[i] <= '~' ? (char) payload[i] : '.');
      }
      String hex = HexFormat.ofDelimiter(" ").formatHex(payload, at, end);
      lines.add("%08x  %-47s  |%s|".formatted(at, hex, letters));
    }
    return lines;
  }

  private static String beginning(String text) {
    return text.substring(0, Math.min(text.length(), MAX_CHARACTERS));
  }

  private static Optional<String> readable(byte[] bytes) {
    return utf8(bytes).filter(text -> text.indexOf(0) < 0);
  }

  /** Returns bytes as text if they are UTF-8. */
  public static Optional<String> utf8(byte[] bytes) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException binary) {
      return Optional.empty();
    }
  }

  /** Formats an object as one line of JSON with this schema, which is safe for a terminal. */
  public static String json(String schema, JsonNode object) {
    ObjectNode line = JsonNodeFactory.instance.objectNode().put("schema", schema);
    object.properties().forEach(member -> line.set(member.getKey(), member.getValue()));
    return CliJson.text(line);
  }

  /**
   * Escapes, as JSON does, the backslash and the characters that could move the cursor, or hide or
   * reorder text.
   */
  public static String escape(String text) {
    return CliJson.escapeInvisible(text.replace("\\", "\\\\"));
  }
}
