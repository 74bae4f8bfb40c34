package dev.sorcha.peer.client;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A message to publish. It is immutable: the methods that set an option return a copy. */
public final class OutgoingMessage {

  private static final Pattern HEADER = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");
  private static final Pattern KEY = Pattern.compile("[!#-~]{1,128}");
  private static final int MAX_HEADERS = 16;
  private static final int MAX_HEADER_BYTES = 2_048;

  /** The node's limits, outside which a number has the wrong unit. */
  private static final Instant MIN_DEADLINE = Instant.ofEpochMilli(100_000_000_000L);

  private static final Instant MAX_DEADLINE = Instant.ofEpochMilli(999_999_999_999_999L);

  private final byte[] bytes;
  private final Map<String, String> headers;
  private final String key;
  private final Optional<Instant> expiresAt;

  private OutgoingMessage(
      byte[] bytes, Map<String, String> headers, String key, Optional<Instant> expiresAt) {
    this.bytes = bytes;
    this.headers = headers;
    this.key = key;
    this.expiresAt = expiresAt;
  }

  /** Returns a message with a copy of these bytes, which may be none. */
  public static OutgoingMessage of(byte[] payload) {
    return new OutgoingMessage(payload.clone(), Map.of(), "", Optional.empty());
  }

  /** Returns a message with a text in UTF-8. */
  public static OutgoingMessage of(String text) {
    return new OutgoingMessage(
        text.getBytes(StandardCharsets.UTF_8), Map.of(), "", Optional.empty());
  }

  /**
   * Creates the marker that a bridge publishes in place of a message that is too large. Readers get
   * a {@linkplain Gap gap} with the cause {@code too_large} instead of it.
   */
  public static OutgoingMessage tooLarge(long sizeBytes) {
    return of(new byte[0]).withHeader("sorcha-too-large", Long.toString(sizeBytes));
  }

  /**
   * Adds a header. A message has up to 16, of 2 KiB in total.
   *
   * @param name 1 to 64 of {@code a-z}, {@code 0-9} and {@code -}
   * @param value text without control characters
   * @throws IllegalArgumentException if one of these limits is broken
   */
  public OutgoingMessage withHeader(String name, String value) {
    // The node would also refuse the other messages of the same request.
    if (!HEADER.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "header name: '" + name + "' (expected: 1 to 64 of a-z, 0-9 and '-')");
    }
    if (value.chars().anyMatch(Character::isISOControl)
        || !StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
      throw new IllegalArgumentException(
          "header " + name + " (expected: text without control characters)");
    }
    Map<String, String> all = new TreeMap<>(headers);
    all.put(name, value);
    OutgoingMessage message =
        new OutgoingMessage(bytes, Collections.unmodifiableMap(all), key, expiresAt);
    if (all.size() > MAX_HEADERS || message.headerBytes() > MAX_HEADER_BYTES) {
      throw new IllegalArgumentException("headers (expected: at most 16, of 2,048 bytes in total)");
    }
    return message;
  }

  /**
   * Sets an idempotency key, such as the ID of a row in the application's database. The node
   * publishes nothing again under it, also if the application was restarted, until ten minutes have
   * passed and 250,000 newer keys exist. The client's own retries need no such key.
   *
   * @param idempotencyKey 1 to 128 ASCII characters without spaces or quotes
   */
  public OutgoingMessage withKey(String idempotencyKey) {
    if (!KEY.matcher(idempotencyKey).matches()) {
      throw new IllegalArgumentException(
          "key (expected: 1 to 128 ASCII characters without spaces or quotes)");
    }
    return new OutgoingMessage(bytes, headers, idempotencyKey, expiresAt);
  }

  /**
   * Sets a deadline, after which {@linkplain TopicSubscriber#onExpired consumers} no longer act on
   * the message. It is still stored and delivered. To repeat a message {@linkplain #withKey with a
   * key}, give it the same deadline.
   *
   * @param deadline is rounded down to milliseconds, and may have passed
   * @throws IllegalArgumentException before March 1973 or after the year 33658, where a number in
   *     the wrong unit ends up
   */
  public OutgoingMessage withExpiry(Instant deadline) {
    if (deadline.isBefore(MIN_DEADLINE) || deadline.isAfter(MAX_DEADLINE)) {
      throw new IllegalArgumentException(
          "deadline: "
              + deadline
              + " looks like a number in the wrong unit (expected: a time such as"
              + " Instant.now().plusSeconds(600))");
    }
    return new OutgoingMessage(
        bytes, headers, key, Optional.of(deadline.truncatedTo(ChronoUnit.MILLIS)));
  }

  /** Returns the deadline, if it has one. */
  public Optional<Instant> expiresAt() {
    return expiresAt;
  }

  /** Returns the payload, without a copy. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the headers. */
  public Map<String, String> headers() {
    return headers;
  }

  String key() {
    return key;
  }

  int headerBytes() {
    return headers.entrySet().stream()
        .mapToInt(
            it -> it.getKey().length() + it.getValue().getBytes(StandardCharsets.UTF_8).length)
        .sum();
  }
}
