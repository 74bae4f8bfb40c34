package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Judges what readers got, knowing only what was published and what the test did to it. */
final class TopicLedger {

  enum Violation {
    NEVER_DELIVERED,
    WRONG_ORIGIN,
    SECOND_MESSAGE,
    OUT_OF_ORDER,
    SKIPPED_SILENTLY,
    LATE_WITHOUT_CAUSE,
    MISSING_WITHOUT_CAUSE
  }

  /** An accepted message. Its payload begins with its index and a space. */
  record Published(int index, String origin, String topic, int padding, JsonNode receipt) {
    String stream() {
      return origin + "/" + topic;
    }

    String envelope() {
      return receipt.required("envelope").asString();
    }

    String text() {
      return textOf(index, padding);
    }

    /** Repeats the request with the same idempotency key, and returns the receipt. */
    JsonNode repeatAt(Site site) throws Exception {
      return request(site, index, topic, padding);
    }

    private boolean isIn(JsonNode range) {
      long number = receipt.required("firstNumber").asLong();
      return range.required("epoch").equals(receipt.required("epoch"))
          && range.required("first").asLong() <= number
          && number <= range.required("last").asLong();
    }
  }

  final List<Published> published = new ArrayList<>();

  /** For each reader, the messages that the test has put beyond its reach for some time. */
  private final Map<String, Set<Published>> excused = new HashMap<>();

  Published publish(Site site, String topic, int padding) throws Exception {
    int index = published.size();
    published.add(
        new Published(index, site.name, topic, padding, request(site, index, topic, padding)));
    return published.getLast();
  }

  private static JsonNode request(Site site, int index, String topic, int padding)
      throws Exception {
    return site.post(
        "/topics/" + topic + "/messages",
        textOf(index, padding).getBytes(UTF_8),
        "Idempotency-Key",
        "message-" + index);
  }

  /** The padding consists of random letters, because the line may compress. */
  private static String textOf(int index, int padding) {
    StringBuilder text = new StringBuilder(index + " ");
    new Random(index).ints(padding, '!', '~').forEach(text::appendCodePoint);
    return text.toString();
  }

  void excuse(String reader, Collection<Published> messages) {
    excused.computeIfAbsent(reader, _ -> new HashSet<>()).addAll(messages);
  }

  Published of(JsonNode message) {
    String text = message.required("text").asString();
    return published.get(Integer.parseInt(text, 0, text.indexOf(' '), 10));
  }

  /** Returns the first message for each rule that a reader's deliveries break. */
  Map<Violation, Published> judge(String reader, List<JsonNode> deliveries) {
    Reading reading = new Reading(excused.getOrDefault(reader, Set.of()));
    deliveries.forEach(reading::onDelivered);
    published.forEach(it -> reading.require(reading.knows(it), Violation.NEVER_DELIVERED, it));
    return reading.violations;
  }

  private final class Reading {
    final Map<Violation, Published> violations = new EnumMap<>(Violation.class);
    private final Set<Published> withCause;
    private final Map<Published, JsonNode> ids = new HashMap<>();
    private final Set<Published> missing = new HashSet<>();
    private final Map<String, Integer> newest = new HashMap<>();

    Reading(Set<Published> withCause) {
      this.withCause = withCause;
    }

    void onDelivered(JsonNode message) {
      Published sent = of(message);
      String stream =
          message.at("/origin/name").asString() + "/" + message.required("topic").asString();
      require(stream.equals(sent.stream()), Violation.WRONG_ORIGIN, sent);
      JsonNode earlierId = ids.putIfAbsent(sent, message.required("id"));
      if (earlierId != null) {
        // A node repeats messages after it has rebuilt its index.
        require(earlierId.equals(message.required("id")), Violation.SECOND_MESSAGE, sent);
      } else if (message.required("order").asString().equals("next")) {
        onNext(sent, message.path("missing"));
      } else {
        require(withCause.contains(sent), Violation.LATE_WITHOUT_CAUSE, sent);
      }
    }

    private void onNext(Published sent, JsonNode ranges) {
      require(
          newest.merge(sent.stream(), sent.index(), Math::max) == sent.index(),
          Violation.OUT_OF_ORDER,
          sent);
      for (Published earlier : published.subList(0, sent.index())) {
        if (earlier.stream().equals(sent.stream())) {
          if (ranges.valueStream().anyMatch(earlier::isIn)) {
            missing.add(earlier);
            require(withCause.contains(earlier), Violation.MISSING_WITHOUT_CAUSE, earlier);
          }
          require(knows(earlier), Violation.SKIPPED_SILENTLY, earlier);
        }
      }
    }

    boolean knows(Published message) {
      return ids.containsKey(message) || missing.contains(message);
    }

    void require(boolean holds, Violation otherwise, Published message) {
      if (!holds) {
        violations.putIfAbsent(otherwise, message);
      }
    }
  }
}
