package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.client.Message;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Describes a message in the terms of each destination. The name of a publisher's header is always
 * prefixed or nested, so it cannot replace a header of the protocol or of the sink.
 */
final class MessageFormat {

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /** RFC 3339 has four digits for the year, and an origin can claim any time. */
  private static final Instant END_OF_TIME = Instant.parse("9999-12-31T23:59:59Z");

  private MessageFormat() {}

  /**
   * Returns a JSON object in ASCII with the members of the node's API, from the topic to the
   * headers and what is missing.
   */
  static String json(Message message) {
    Map<String, Object> members = new LinkedHashMap<>();

    members.put("topic", message.topic());
    members.put("origin", message.origin());
    members.put("keyStatus", message.keyStatus().word());
    members.put("epoch", message.epoch());
    members.put("number", message.number());
    members.put("order", message.order().word());
    members.put("publishedAt", message.publishedAt().toEpochMilli());
    message.expiresAt().ifPresent(time -> members.put("expiresAt", time.toEpochMilli()));
    if (message.isExpired()) {
      members.put("expired", true);
    }
    members.put("application", message.application());
    members.put("envelope", message.envelope());
    if (!message.idempotencyKey().isEmpty()) {
      members.put("idempotencyKey", message.idempotencyKey());
      members.put("requestIndex", message.requestIndex());
    }
    if (message.beganEarlier()) {
      members.put("beganEarlier", true);
    }
    members.put("headers", message.headers());
    if (!message.missing().isEmpty()) {
      members.put("missing", message.missing());
    }
    return JSON.writeValueAsString(members);
  }

  /** Returns the headers for a broker. Their values are not encoded yet. */
  static Map<String, String> brokerHeaders(Message message) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("sorcha-id", message.id());
    headers.put("sorcha-topic", message.topic());
    headers.put("sorcha-origin", message.origin().id());
    headers.put("sorcha-published-at", Long.toString(message.publishedAt().toEpochMilli()));
    details(message).forEach((name, value) -> headers.put("sorcha-" + name, value));
    message.headers().forEach((name, value) -> headers.put("sorcha-header-" + name, value));
    return headers;
  }

  /** Returns the HTTP headers of a CloudEvent 1.0 in binary mode, except for the content type. */
  static Map<String, String> cloudEventHeaders(Message message) {
    Map<String, String> attributes = new LinkedHashMap<>();
    attributes.put("specversion", "1.0");
    attributes.put("id", message.id());
    attributes.put("source", "urn:sorcha:origin:" + message.origin().id());
    attributes.put("type", "dev.sorcha.peer.message");
    attributes.put("subject", message.topic());
    Instant time = message.publishedAt();
    if (!time.isBefore(Instant.EPOCH) && time.isBefore(END_OF_TIME)) {
      attributes.put("time", time.toString());
    }
    details(message)
        .forEach((name, value) -> attributes.put("sorcha" + name.replace("-", ""), value));
    if (message.isRetry()) {
      attributes.put("sorcharetry", "true");
    }
    // An attribute's name cannot contain '-', and without it two headers could have one name.
    if (!message.headers().isEmpty()) {
      attributes.put("sorchaheaders", JSON.writeValueAsString(message.headers()));
    }
    Map<String, String> headers = new LinkedHashMap<>();
    attributes.forEach((name, value) -> headers.put("ce-" + name, percentEncoded(value)));
    return headers;
  }

  /**
   * Returns the values for which CloudEvents has no attribute of its own, unless they are empty.
   */
  private static Map<String, String> details(Message message) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("origin-name", message.origin().name());
    details.put("standing", message.origin().standing());
    details.put("key-status", message.keyStatus().word());
    details.put("epoch", message.epoch());
    details.put("number", Long.toString(message.number()));
    details.put("order", message.order().word());
    details.put("application", message.application());
    details.put("envelope", message.envelope());
    if (!message.missing().isEmpty()) {
      details.put("missing", JSON.writeValueAsString(message.missing()));
    }
    if (!message.idempotencyKey().isEmpty()) {
      details.put("idempotency-key", message.idempotencyKey());
      details.put("request-index", Integer.toString(message.requestIndex()));
    }
    if (message.beganEarlier()) {
      details.put("began-earlier", "true");
    }
    message
        .expiresAt()
        .ifPresent(time -> details.put("expires-at", Long.toString(time.toEpochMilli())));
    if (message.isExpired()) {
      details.put("expired", "true");
    }
    details.values().removeIf(String::isEmpty);
    return details;
  }

  /**
   * Encodes spaces, double quotes, percent signs and all but printable ASCII, as the HTTP binding
   * of CloudEvents requires. It also encodes '+', which decoders of HTML forms take for a space.
   */
  static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder();
    for (byte next : text.getBytes(UTF_8)) {
      if (next > ' ' && next <= '~' && next != '"' && next != '%' && next != '+') {
        encoded.append((char) next);
      } else {
        encoded.append('%').append(HEX.toHexDigits(next));
      }
    }
    return encoded.toString();
  }
}
