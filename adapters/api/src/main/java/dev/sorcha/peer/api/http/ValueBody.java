package dev.sorcha.peer.api.http;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.publishing.PublishedBodies;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.values.Entry;
import dev.sorcha.peer.values.TableJson;
import dev.sorcha.peer.values.ValueRule;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * The body of a request that writes values. It is parsed as a stream, so only its entries take
 * memory, and reading ends at the first one that no table could hold.
 *
 * @param version the caller's last known one, or 0
 */
record ValueBody(List<Entry> entries, long version) {

  /** The largest table with all its letters escaped, or with indentation. */
  static final int MAX_BYTES = 4 * ValueRule.MAX_TABLE_BYTES;

  private static final String EXPECTED = " (expected: such as {\"values\":{\"tea\":\"270\"}})";

  /** The other members of a response with a table, which may be sent back to replace one. */
  private static final Set<String> IGNORED =
      Set.of("topic", "origin", "complete", "confirmedAt", "keys", "etag");

  /**
   * @throws ApiException with BAD_PARAMETER or TOO_LARGE
   */
  static ValueBody parse(InputStream in, boolean replaces) throws IOException {
    var text = new InputStreamReader(limited(in), StandardCharsets.UTF_8.newDecoder());
    try (JsonParser parser = TableJson.PARSERS.createParser(ObjectReadContext.empty(), text)) {
      return read(parser, replaces);
    } catch (JacksonIOException broken) {
      if (broken.getCause() instanceof CharacterCodingException) {
        throw bad("body (expected: UTF-8)");
      }
      throw broken.getCause();
    } catch (StreamConstraintsException tooLong) {
      throw new ApiException(
          ErrorCode.TOO_LARGE,
          "body (expected: keys of <= %d bytes, and values of <= %d bytes)"
              .formatted(Entry.MAX_KEY_BYTES, Entry.MAX_VALUE_BYTES));
    } catch (JacksonException malformed) {
      throw bad("body: invalid JSON" + EXPECTED);
    }
  }

  private static ValueBody read(JsonParser parser, boolean replaces) {
    require(parser.nextToken() == JsonToken.START_OBJECT, "body: not a JSON object" + EXPECTED);
    Set<String> seen = new HashSet<>();
    List<Entry> entries = List.of();
    long version = 0;
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = parser.currentName();
      String shown = TopicPatterns.shown(name);
      require(seen.add(name), shown + ": given twice");
      JsonToken token = parser.nextToken();
      if (name.equals("values")) {
        entries = entries(parser);
      } else if (replaces && name.equals("version")) {
        boolean isNumber = token == JsonToken.VALUE_NUMBER_INT;
        require(isNumber || token == JsonToken.VALUE_NULL, "version (expected: a whole number)");
        version = isNumber ? parser.getLongValue() : 0;
      } else {
        boolean isIgnored = name.equals("schema") || (replaces && IGNORED.contains(name));
        require(isIgnored, shown + ": unknown member" + EXPECTED);
        parser.skipChildren();
      }
    }
    require(parser.nextToken() == null, "body: more follows the JSON object");
    require(seen.contains("values"), "values: missing" + EXPECTED);
    return new ValueBody(entries, version);
  }

  private static List<Entry> entries(JsonParser parser) {
    require(parser.currentToken() == JsonToken.START_OBJECT, "values: not an object" + EXPECTED);
    TokenStreamContext object = parser.streamReadContext();
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    try {
      for (var next = TableJson.nextEntry(parser);
          next.isPresent();
          next = TableJson.nextEntry(parser)) {
        entries.add(next.get());
        bytes += next.get().key().size() + next.get().value().map(ByteString::size).orElse(0);
        if (entries.size() > ValueRule.MAX_KEYS || bytes > ValueRule.MAX_TABLE_BYTES) {
          throw new ApiException(
              ErrorCode.TOO_LARGE,
              "values (expected: <= %d keys, and <= %d bytes in total)"
                  .formatted(ValueRule.MAX_KEYS, ValueRule.MAX_TABLE_BYTES));
        }
      }
    } catch (IllegalArgumentException invalid) {
      throw bad("'" + TopicPatterns.shown(object.currentName()) + "': " + invalid.getMessage());
    }
    return entries;
  }

  /** The caller drains the stream after a refusal, so closing the result does nothing. */
  private static InputStream limited(InputStream from) {
    return new FilterInputStream(from) {
      private long count;

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = in.read(bytes, offset, length);
        count += Math.max(0, read);
        PublishedBodies.requireAtMost(count, MAX_BYTES);
        return read;
      }

      @Override
      public void close() {}
    };
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw bad(detail);
    }
  }

  private static ApiException bad(String detail) {
    return new ApiException(ErrorCode.BAD_PARAMETER, detail);
  }
}
