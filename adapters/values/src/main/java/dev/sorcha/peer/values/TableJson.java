package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.sorcha.peer.topics.envelope.Payload;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

/**
 * The payload of a snapshot or a change: a JSON object whose keys ascend in {@link Entry#ORDER}. A
 * value is a string, {@code {"data": BASE64}} if it is not UTF-8, or {@code null} for a deletion.
 * The order lets a reader compare a snapshot with its rows without holding either in memory.
 */
public final class TableJson {

  /** Its parsers keep no table of names, and stop at a string that no value can be. */
  public static final JsonFactory PARSERS =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(2 * Entry.MAX_VALUE_BYTES).build())
          .build();

  /** What an object takes beside its entries. */
  static final int BRACES_BYTES = 2;

  private TableJson() {}

  /** A payload is not what this class writes. */
  static final class MalformedException extends RuntimeException {
    MalformedException(Exception cause) {
      super(cause);
    }
  }

  /** Collects entries, which must come in their order. */
  static final class Writer {
    private final ByteString.Output out = ByteString.newOutput();

    void add(Entry entry) {
      out.write(out.size() == 0 ? '{' : ',');
      write(quoted(entry.key()));
      out.write(':');
      write(valueOf(entry));
    }

    private void write(byte[] bytes) {
      out.write(bytes, 0, bytes.length);
    }

    ByteString end() {
      if (out.size() == 0) {
        out.write('{');
      }
      out.write('}');
      return out.toByteString();
    }
  }

  /** The bytes that an entry takes, with its colon and its comma. */
  static int sizeOf(Entry entry) {
    return quoted(entry.key()).length + valueOf(entry).length + 2;
  }

  private static byte[] valueOf(Entry entry) {
    if (entry.value().isEmpty()) {
      return "null".getBytes(StandardCharsets.US_ASCII);
    }
    ByteString value = entry.value().get();
    return value.isValidUtf8()
        ? quoted(value)
        : ("{\"data\":\"" + Base64.getEncoder().encodeToString(value.toByteArray()) + "\"}")
            .getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] quoted(ByteString text) {
    StringBuilder json = new StringBuilder(text.size() + 2).append('"');
    JsonStringEncoder.getInstance().quoteAsString(text.toStringUtf8(), json);
    return json.append('"').toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads the next member of an object, in any order.
   *
   * @return empty at the end of the object
   * @throws IllegalArgumentException with a message for the user
   */
  public static Optional<Entry> nextEntry(JsonParser parser) {
    if (parser.nextToken() != JsonToken.PROPERTY_NAME) {
      return Optional.empty();
    }
    String key = parser.currentName();
    JsonToken token = parser.nextToken();
    if (token == JsonToken.VALUE_NULL) {
      return Optional.of(Entry.of(key, Optional.empty()));
    }
    ByteString value =
        token == JsonToken.VALUE_STRING
            ? Entry.textOf("value", parser.getString())
            : dataOf(parser);
    return Optional.of(Entry.of(key, Optional.of(value)));
  }

  private static ByteString dataOf(JsonParser parser) {
    if (parser.currentToken() == JsonToken.START_OBJECT
        && "data".equals(parser.nextName())
        && parser.nextToken() == JsonToken.VALUE_STRING) {
      String base64 = parser.getString();
      if (parser.nextToken() == JsonToken.END_OBJECT) {
        try {
          return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException malformed) {
          throw new IllegalArgumentException("data (expected: Base64)", malformed);
        }
      }
    }
    throw new IllegalArgumentException("value (expected: a string, or {\"data\": BASE64})");
  }

  /** Reads a payload as a stream. The iterator throws a {@link MalformedException}. */
  static Iterator<Entry> read(Payload payload, boolean allowsDeletions) {
    return new Reader(payload, allowsDeletions);
  }

  private static final class Reader implements Iterator<Entry> {
    private final JsonParser parser;
    private final boolean allowsDeletions;
    private @Nullable Entry next;

    Reader(Payload payload, boolean allowsDeletions) {
      this.allowsDeletions = allowsDeletions;
      this.parser =
          PARSERS.createParser(
              ObjectReadContext.empty(),
              new InputStreamReader(streamOf(payload), StandardCharsets.UTF_8.newDecoder()));
      advance();
    }

    private void advance() {
      Entry previous = next;
      try {
        require(previous != null || parser.nextToken() == JsonToken.START_OBJECT);
        next = nextEntry(parser).orElse(null);
        if (next == null) {
          require(parser.nextToken() == null);
        } else {
          require(previous == null || Entry.ORDER.compare(previous, next) < 0);
          require(allowsDeletions || next.value().isPresent());
        }
      } catch (JacksonException | IllegalArgumentException malformed) {
        throw new MalformedException(malformed);
      }
    }

    private static void require(boolean holds) {
      if (!holds) {
        throw new IllegalArgumentException("it is not one object with ascending keys");
      }
    }

    @Override
    public boolean hasNext() {
      return next != null;
    }

    @Override
    public Entry next() {
      Entry current = next;
      if (current == null) {
        throw new NoSuchElementException();
      }
      advance();
      return current;
    }
  }

  private static InputStream streamOf(Payload payload) {
    return new InputStream() {
      private int offset;

      @Override
      public int read() {
        return offset < payload.size() ? payload.read(offset++, 1).byteAt(0) & 0xff : -1;
      }

      @Override
      public int read(byte[] target, int from, int length) {
        if (offset == payload.size()) {
          return -1;
        }
        ByteString part = payload.read(offset, length);
        part.asReadOnlyByteBuffer().get(target, from, part.size());
        offset += part.size();
        return part.size();
      }
    };
  }
}
