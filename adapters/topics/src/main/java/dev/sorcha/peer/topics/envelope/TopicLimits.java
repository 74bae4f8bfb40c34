package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.TopicPatterns;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * What a topic, a header and an envelope may contain. The origin checks it before it signs, and
 * every receiver checks it again. The checks throw an {@link IllegalArgumentException} whose
 * message is meant for the user.
 */
public final class TopicLimits {

  public static final int MAX_TOPIC_LENGTH = TopicPatterns.MAX_TOPIC_LENGTH;

  /** The limit for the messages of one request, and of one envelope. */
  public static final int MAX_MESSAGES = 1_024;

  public static final int MAX_HEADERS = 16;

  /** Names and values together. Escaped, they fit into the 8 KiB that HTTP servers allow. */
  public static final int MAX_HEADER_BYTES = 2_048;

  /** The limit for a request ID, and for the name of an application. */
  public static final int MAX_ID_LENGTH = 128;

  private static final int MAX_HEADER_NAME_LENGTH = 64;

  private TopicLimits() {}

  /**
   * Checks an idempotency key or the name of an application.
   *
   * @param what names the value in the error
   */
  public static String requireId(String what, String id) {
    boolean isValid = id.length() <= MAX_ID_LENGTH;
    for (int i = 0; isValid && i < id.length(); i++) {
      isValid = isPrintableAscii(id.charAt(i));
    }
    if (!isValid) {
      throw new IllegalArgumentException(
          "%s (expected: up to %d printable ASCII characters)".formatted(what, MAX_ID_LENGTH));
    }
    return id;
  }

  /** Checks the headers of a message, and returns their size in bytes. */
  static int requireHeaders(Map<String, String> headers) {
    if (headers.size() > MAX_HEADERS) {
      throw new IllegalArgumentException(
          "headers: %d (expected: at most %d)".formatted(headers.size(), MAX_HEADERS));
    }
    int bytes = 0;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      if (!isHeaderName(header.getKey())) {
        throw new IllegalArgumentException(
            "header name: '%s' (expected: 1 to 64 of a-z, 0-9 and '-', not beginning with '-')"
                .formatted(TopicPatterns.shown(header.getKey())));
      }
      if (header.getValue().codePoints().anyMatch(TopicLimits::isNoText)) {
        throw new IllegalArgumentException(
            "header %s (expected: text without control characters)".formatted(header.getKey()));
      }
      bytes += header.getKey().length() + header.getValue().getBytes(StandardCharsets.UTF_8).length;
    }
    if (bytes > MAX_HEADER_BYTES) {
      throw new IllegalArgumentException(
          "headers: %d bytes (expected: at most %d)".formatted(bytes, MAX_HEADER_BYTES));
    }
    return bytes;
  }

  private static boolean isHeaderName(String name) {
    boolean isValid = !name.isEmpty();
    for (int i = 0; isValid && i < name.length(); i++) {
      isValid = fitsHeaderName(name.charAt(i), i);
    }
    return isValid;
  }

  /** Whether the name of a header may have this character at this index. */
  static boolean fitsHeaderName(int c, int index) {
    return index < MAX_HEADER_NAME_LENGTH
        && ((c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c == '-' && index > 0));
  }

  static boolean isPrintableAscii(int c) {
    return c >= ' ' && c <= '~';
  }

  private static boolean isNoText(int codePoint) {
    return Character.isISOControl(codePoint) || Character.getType(codePoint) == Character.SURROGATE;
  }
}
