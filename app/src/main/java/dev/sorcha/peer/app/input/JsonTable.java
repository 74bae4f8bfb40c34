package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.TableInput.FirstRow;
import dev.sorcha.peer.app.input.TableInput.Layout;
import dev.sorcha.peer.app.input.TableInput.Names;
import dev.sorcha.peer.app.input.TableInput.Refused;
import dev.sorcha.peer.base.files.SyntaxError;
import dev.sorcha.peer.core.model.PrintableText;
import dev.sorcha.peer.values.Entry;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/** Reads a table from JSON: one object of keys and values, or records with two named members. */
final class JsonTable {

  static final String NAME_MEMBERS =
      "for records, name their members with --key-column and --value-column";

  private static final JsonFactory TOKENS =
      JsonFactory.builder()
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(2 * Entry.MAX_VALUE_BYTES).build())
          .build();

  private JsonTable() {}

  static TableInput parse(Reader text, Layout layout) throws IOException {
    try (JsonParser in = TOKENS.createParser(ObjectReadContext.empty(), text)) {
      try {
        in.nextToken();
        TableInput table =
            switch (layout) {
              case Names names -> JsonRecords.read(in, names);
              case FirstRow _ -> JsonObjectTable.read(in);
            };
        if (in.nextToken() != null) {
          throw new Refused(line(in), "more follows the JSON document (expected: only one)");
        }
        return table;
      } catch (JacksonIOException broken) {
        throw broken.getCause();
      } catch (StreamConstraintsException tooLong) {
        throw new Refused(
            in.currentLocation().getLineNr(),
            "too long or too deeply nested (expected: keys of <= %d bytes, and values of <= %d)"
                .formatted(Entry.MAX_KEY_BYTES, Entry.MAX_VALUE_BYTES));
      } catch (JacksonException malformed) {
        throw new Refused(
            in.currentLocation().getLineNr(),
            "invalid JSON: " + PrintableText.of(SyntaxError.reasonOf(malformed), 160));
      }
    }
  }

  /**
   * Reads the value at the current token. A number keeps its digits, so that 2.50 does not become
   * 2.5.
   *
   * @param subject names it in a message
   */
  static byte[] value(JsonParser in, String subject) throws Refused {
    JsonToken token = in.currentToken();
    int line = line(in);
    if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
      if (!StandardCharsets.UTF_8.newEncoder().canEncode(in.getString())) {
        throw new Refused(line, valueOf(subject) + " has half a surrogate pair");
      }
      return in.getString().getBytes(StandardCharsets.UTF_8);
    }
    if (token == JsonToken.START_OBJECT
        && "data".equals(in.nextName())
        && in.nextToken() == JsonToken.VALUE_STRING) {
      String data = in.getString();
      if (in.nextToken() == JsonToken.END_OBJECT) {
        return base64(data)
            .orElseThrow(
                () -> new Refused(line, valueOf(subject) + " has data that is not Base64"));
      }
    }
    String expected = " (expected: a string, a number, true, false or {\"data\": BASE64})";
    throw new Refused(
        line,
        valueOf(subject)
            + (token == JsonToken.VALUE_NULL
                ? " is null" + expected
                : " is an object or a list" + expected + "; " + NAME_MEMBERS));
  }

  static Optional<byte[]> base64(String data) {
    try {
      return Optional.of(Base64.getDecoder().decode(data));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private static String valueOf(String key) {
    return "the value of " + TableRows.quoted(key);
  }

  static int line(JsonParser in) {
    return in.currentTokenLocation().getLineNr();
  }
}
