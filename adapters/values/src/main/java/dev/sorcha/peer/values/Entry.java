package dev.sorcha.peer.values;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A key with its value, or the deletion of a key.
 *
 * @param key in UTF-8
 * @param value empty for a deletion
 */
public record Entry(ByteString key, Optional<ByteString> value) {

  public static final int MAX_KEY_BYTES = 1_024;

  /** A node holds a few values in memory while it reads a snapshot as a stream. */
  public static final int MAX_VALUE_BYTES = 1 << 20;

  /** The order of the keys in messages, in the file and in responses. */
  public static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::key, ByteString.unsignedLexicographicalComparator());

  /**
   * Checks a key and a value.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static Entry of(String key, Optional<ByteString> value) {
    Entry entry = new Entry(keyOf(key), value);
    if (value.isPresent() && value.get().size() > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "value: %d bytes (expected: at most %d)".formatted(value.get().size(), MAX_VALUE_BYTES));
    }
    return entry;
  }

  /**
   * Checks a key, and returns its bytes.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static ByteString keyOf(String key) {
    ByteString bytes = textOf("key", key);
    if (bytes.isEmpty() || bytes.size() > MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "key: %d bytes (expected: 1 to %d)".formatted(bytes.size(), MAX_KEY_BYTES));
    }
    for (int i = 0; i < key.length(); i++) {
      if (Character.isISOControl(key.charAt(i))) {
        throw new IllegalArgumentException("key (expected: text without control characters)");
      }
    }
    return bytes;
  }

  /** Encodes a text, and refuses one that UTF-8 would change. */
  static ByteString textOf(String what, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
          throw new IllegalArgumentException(what + ": it has half a surrogate pair");
        }
        break;
      }
    }
    return ByteString.copyFromUtf8(text);
  }

  long checksum() {
    CRC32C crc = new CRC32C();
    crc.update(key.asReadOnlyByteBuffer());
    crc.update(0);
    value.ifPresent(bytes -> crc.update(bytes.asReadOnlyByteBuffer()));
    // A CRC is linear, so a sum of them would often survive the exchange of two values.
    long mixed = (crc.getValue() + 1) * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> 29);
  }
}
