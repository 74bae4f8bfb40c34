package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.Message;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A transaction or message that a sink writes. A message has its position as the sequence, and its
 * ID as the hash.
 *
 * @param gap the gap since the previous item, which may have come with an earlier delivery
 */
record Item(Delivery delivery, Optional<Gap> gap) {

  long sequence() {
    return delivery.sequence();
  }

  String hash() {
    return delivery.hash();
  }

  byte[] bytes() {
    return delivery.bytes();
  }

  Optional<Message> message() {
    return delivery.message();
  }

  /** Names it in the log. */
  String name() {
    return name(delivery);
  }

  static String name(Delivery delivery) {
    return delivery
        .message()
        .map(it -> "message " + it.shortId())
        .orElse("transaction " + delivery.hash());
  }

  /** Returns the headers that all destinations get, for transactions and messages alike. */
  Map<String, String> headers() {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(Sink.SEQUENCE, Long.toString(sequence()));
    gapJson().ifPresent(json -> headers.put(Sink.GAP, json));
    if (delivery.isRetry()) {
      headers.put("sorcha-retry", "true");
    }
    if (delivery.rewoundAt() != 0) {
      headers.put(Sink.REWOUND_AT, Long.toString(delivery.rewoundAt()));
    }
    return headers;
  }

  /** Returns the gap as JSON; empty if there is none. */
  Optional<String> gapJson() {
    return gap.map(Item::json);
  }

  static String json(Gap gap) {
    return "{\"after\":%s,\"through\":%s,\"cause\":\"%s\"}"
        .formatted(gap.after(), gap.through(), gap.cause());
  }
}
