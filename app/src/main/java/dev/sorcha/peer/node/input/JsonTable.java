package dev.sorcha.peer.node.input;

import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.node.input.TableInput.Refused;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/** Reads a table from a JSON object of keys and values, or from the listing of a node's table. */
final class JsonTable {

  private static final String LISTING = "values/v1";

  private static final JsonFactory TOKENS =
      JsonFactory.builder().disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES).build();

  private JsonTable() {}

  static TableInput parse(String text) throws Refused {
    boolean isListing = isListing(text);
    try (JsonParser in = TOKENS.createParser(ObjectReadContext.empty(), text)) {
      try {
        in.nextToken();
        TableInput table =
            isListing
                ? listing(in)
                : new TableInput(values(in), OptionalLong.empty(), Optional.empty());
        if (in.nextToken() != null) {
          throw new Refused(line(in), "more follows the JSON object (expected: one object)");
        }
        return table;
      } catch (JacksonException malformed) {
        // The parser's message continues with the settings that would relax it.
        String reason =
            malformed.getOriginalMessage().split(" \\((not recog|start marker|for )", 2)[0];
        throw new Refused(
            in.currentLocation().getLineNr(), "invalid JSON: " + PrintableText.of(reason, 160));
      }
    }
  }

  /** A tool may have sorted the members, so the schema can be anywhere. */
  private static boolean isListing(String text) {
    boolean hasSchema = false;
    boolean hasValues = false;
    try (JsonParser in = TOKENS.createParser(ObjectReadContext.empty(), text)) {
      in.nextToken();
      while (!(hasSchema && hasValues) && in.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = in.currentName();
        hasValues |= in.nextToken() == JsonToken.START_OBJECT && name.equals("values");
        hasSchema |= name.equals("schema") && LISTING.equals(in.getString());
        in.skipChildren();
      }
      return hasSchema && hasValues;
    } catch (JacksonException malformed) {
      // The second pass names the line.
      return hasSchema;
    }
  }

  private static TableInput listing(JsonParser in) throws Refused {
    Map<String, byte[]> values = Map.of();
    OptionalLong version = OptionalLong.empty();
    OptionalLong keys = OptionalLong.empty();
    boolean isComplete = false;
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = in.currentName();
      JsonToken token = in.nextToken();
      switch (name) {
        case "values" -> values = values(in);
        case "version" -> version = OptionalLong.of(number(in));
        case "keys" -> keys = OptionalLong.of(number(in));
        case "complete" -> isComplete = token == JsonToken.VALUE_TRUE;
        default -> in.skipChildren();
      }
    }
    if (!isComplete) {
      return new TableInput(values, version, Optional.of("it lists an incomplete table"));
    }
    return new TableInput(
        values,
        version,
        values.size() < keys.orElse(0)
            ? Optional.of(
                "it has only %d of its table's %d keys".formatted(values.size(), keys.orElse(0)))
            : Optional.empty());
  }

  private static long number(JsonParser in) throws Refused {
    if (in.currentToken() != JsonToken.VALUE_NUMBER_INT) {
      throw new Refused(line(in), in.currentName() + " (expected: a whole number)");
    }
    return in.getLongValue();
  }

  private static Map<String, byte[]> values(JsonParser in) throws Refused {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      throw new Refused(line(in), "not a JSON object (expected: such as {\"tea\": \"270\"})");
    }
    TableRows rows = new TableRows();
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String key = in.currentName();
      int line = line(in);
      rows.add(line, key, value(in, key));
    }
    return rows.values();
  }

  /** A number keeps its digits, so that 2.50 does not become 2.5. */
  private static byte[] value(JsonParser in, String key) throws Refused {
    JsonToken token = in.nextToken();
    int line = line(in);
    if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(in.getString())) {
        throw new Refused(line, valueOf(key) + " has half a surrogate pair");
      }
      return in.getString().getBytes(StandardCharsets.UTF_8);
    }
    if (token == JsonToken.START_OBJECT
        && "data".equals(in.nextName())
        && in.nextToken() == JsonToken.VALUE_STRING) {
      String data = in.getString();
      if (in.nextToken() == JsonToken.END_OBJECT) {
        try {
          return Base64.getDecoder().decode(data);
        } catch (IllegalArgumentException malformed) {
          throw new Refused(line, valueOf(key) + " has data that is not Base64");
        }
      }
    }
    throw new Refused(
        line,
        valueOf(key)
            + (token == JsonToken.VALUE_NULL ? " is null" : " is an object or a list")
            + " (expected: a string, a number, true, false or {\"data\": BASE64})");
  }

  private static String valueOf(String key) {
    return "the value of " + TableRows.quoted(key);
  }

  private static int line(JsonParser in) {
    return in.currentTokenLocation().getLineNr();
  }
}
