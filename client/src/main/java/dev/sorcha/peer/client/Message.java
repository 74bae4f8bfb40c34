package dev.sorcha.peer.client;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A delivered message. The node has verified that its origin signed it.
 *
 * @param position the cursor after this message. It rises, may skip numbers, and belongs to one
 *     node
 * @param id 64 hex digits, the same on every node and in every repetition
 * @param epoch names one run of the origin in this topic
 * @param number counts from 1 in each epoch
 * @param publishedAt by the origin's clock
 * @param receivedAt by this node's clock
 * @param application the name of the token that published it, as the origin states it
 * @param envelope the hash of the transaction that carries it
 * @param bytes the payload, without a copy
 * @param missing earlier messages of this origin and topic that the node has stopped waiting for
 * @param gap a place since the previous message where messages of any topic may be missing
 * @param isRetry whether an operator has asked for this rejected message, which may come after
 *     newer ones. Its order is then not {@code NEXT}
 * @param idempotencyKey the key of the request that published it, or empty. It belongs to one
 *     origin, application and topic
 * @param requestIndex with a key, its place among the messages of that request, from 0
 * @param beganEarlier whether it is this node's first message of an origin and topic that has older
 *     ones
 * @param keyStatus what the node knew of the signing key when the message arrived
 * @param expiresAt the deadline that the origin has signed, if there is one
 * @param wasExpired whether the node judged it expired at delivery; see {@link #isExpired}
 */
@SuppressWarnings(
    "ArrayRecordComponent") // A copy of each payload would cost more than its delivery.
public record Message(
    long position,
    String id,
    String topic,
    Origin origin,
    String epoch,
    long number,
    Order order,
    Instant publishedAt,
    Instant receivedAt,
    String application,
    String envelope,
    Map<String, String> headers,
    byte[] bytes,
    List<Missing> missing,
    Optional<Gap> gap,
    boolean isRetry,
    String idempotencyKey,
    int requestIndex,
    boolean beganEarlier,
    KeyStatus keyStatus,
    Optional<Instant> expiresAt,
    boolean wasExpired) {

  /**
   * The node that signed a message.
   *
   * @param id stays the same when a member changes its key
   * @param name the member's certified name; empty outside private networks
   * @param standing {@code member}, {@code removed}, {@code read-only} or {@code unknown}, at the
   *     time of delivery
   */
  public record Origin(String id, String name, String standing) {}

  /** Where a message stands among those of its origin and topic. */
  public enum Order {
    /** It follows all that were delivered before. */
    NEXT,
    /** Newer messages were delivered before it. */
    LATE,
    /** Its number was delivered before: it is a replay, or comes from a cloned machine. */
    REUSED;

    /** Returns the name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Reads a name of the APIs. One of a later version counts as late. */
    public static Order of(String word) {
      return word.equals("next") ? NEXT : word.equals("reused") ? REUSED : LATE;
    }

    /** Reads the order of a retry, which is late if newer messages have overtaken it. */
    public static Order of(String word, boolean isOvertaken) {
      return isOvertaken && of(word) == NEXT ? LATE : of(word);
    }
  }

  /** What a node knew of a signing key when a message arrived. */
  public enum KeyStatus {
    /** It was admitted to publish. */
    VALID,
    /** It signed the message before it was retired, and the node fetched that while catching up. */
    FORMER,
    /** It had been replaced, removed or revoked. */
    RETIRED,
    /** The node cannot tell, as in an open network. */
    UNKNOWN;

    /** Returns the name in the APIs. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Reads a name of the APIs. One of a later version counts as unknown. */
    public static KeyStatus of(String word) {
      return switch (word) {
        case "valid" -> VALID;
        case "former" -> FORMER;
        case "retired" -> RETIRED;
        default -> UNKNOWN;
      };
    }
  }

  /** Consecutive numbers of one epoch, including both ends. */
  public record Missing(String epoch, long first, long last) {}

  /** Copies the collections. */
  public Message {
    headers =
        headers.isEmpty()
            ? Collections.emptyMap()
            : Collections.unmodifiableMap(new TreeMap<>(headers));
    missing = List.copyOf(missing);
  }

  /** Returns the payload as UTF-8 text. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /**
   * Whether the message must no longer be acted on: the node judged so when it delivered it, or
   * this machine's clock has now reached the deadline.
   */
  public boolean isExpired() {
    return wasExpired
        || expiresAt.filter(deadline -> !Instant.now().isBefore(deadline)).isPresent();
  }

  /**
   * Returns a copy with a deadline, for example to test a handler.
   *
   * @param isFlagged whether the node has judged the message expired
   */
  public Message withExpiry(Instant deadline, boolean isFlagged) {
    return new Message(
        position,
        id,
        topic,
        origin,
        epoch,
        number,
        order,
        publishedAt,
        receivedAt,
        application,
        envelope,
        headers,
        bytes,
        missing,
        gap,
        isRetry,
        idempotencyKey,
        requestIndex,
        beganEarlier,
        keyStatus,
        Optional.of(deadline),
        isFlagged);
  }

  /** Reads the node's JSON. */
  static Message of(Map<?, ?> json, byte[] payload) {
    Map<String, String> headers = new TreeMap<>();
    Json.members(json.get("headers"))
        .forEach((name, value) -> headers.put(String.valueOf(name), String.valueOf(value)));
    long deadline = Json.number(json, "expiresAt", 0);
    return new Message(
        Json.number(json, "position", 0),
        Json.text(json, "id", ""),
        Json.text(json, "topic", ""),
        originOf(json.get("origin")),
        Json.text(json, "epoch", ""),
        Json.number(json, "number", 0),
        Order.of(Json.text(json, "order", ""), Json.flag(json, "overtaken")),
        Instant.ofEpochMilli(Json.number(json, "publishedAt", 0)),
        Instant.ofEpochMilli(Json.number(json, "receivedAt", 0)),
        Json.text(json, "application", ""),
        Json.text(json, "envelope", ""),
        headers,
        payload,
        Json.list(json, "missing").stream()
            .map(Json::members)
            .map(it ->
                new Missing(
                    Json.text(it, "epoch", ""),
                    Json.number(it, "first", 0),
                    Json.number(it, "last", 0)))
            .toList(),
        Gap.of(json.get("gap")),
        Json.flag(json, "retry"),
        Json.text(json, "idempotencyKey", ""),
        (int) Json.number(json, "requestIndex", 0),
        Json.flag(json, "beganEarlier"),
        KeyStatus.of(Json.text(json, "keyStatus", "")),
        deadline == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(deadline)),
        deadline != 0 && Json.flag(json, "expired"));
  }

  /** Returns the next message of a block, which shares all but its ID, payload and numbers. */
  Message next(String nextId, byte[] payload) {
    return new Message(
        position + 1,
        nextId,
        topic,
        origin,
        epoch,
        number + 1,
        order,
        publishedAt,
        receivedAt,
        application,
        envelope,
        headers,
        payload,
        List.of(),
        Optional.empty(),
        false,
        idempotencyKey,
        idempotencyKey.isEmpty() ? 0 : requestIndex + 1,
        false,
        keyStatus,
        expiresAt,
        wasExpired);
  }

  static Origin originOf(@Nullable Object json) {
    Map<?, ?> origin = Json.members(json);
    return new Origin(
        Json.text(origin, "id", ""),
        Json.text(origin, "name", ""),
        Json.text(origin, "standing", ""));
  }

  /** Returns the first ten digits of the ID, which commands, logs and the dashboard show. */
  public String shortId() {
    return id.substring(0, Math.min(10, id.length()));
  }

  @Override
  public String toString() {
    return position + " " + topic + " " + shortId() + " (" + bytes.length + " bytes)";
  }
}
