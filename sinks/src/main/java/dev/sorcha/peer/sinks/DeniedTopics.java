package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.sinks.packets.MqttExpiry;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the MQTT topics that a working broker refuses, for example by its access list.
 *
 * <p>A refusal alone makes a topic only suspect, because the broker may refuse everything. The
 * topic counts as denied once the broker has accepted a message in another one, and until it
 * accepts one in this topic.
 *
 * <p>If refused messages hold up the sink, the proof can only come from a later message. MQTT keeps
 * no order between topics, so the first message of another topic may be published ahead. It is
 * published again in its place.
 */
final class DeniedTopics {

  private static final Logger LOG = LoggerFactory.getLogger(DeniedTopics.class);

  /** For each of the two sets. A topic has up to 3 KB, and a forgotten one is found again. */
  private static final int MAX_TOPICS = 1_000;

  /** A search pauses after this time, so that the sink notices a repair or a stop. */
  private static final Duration SEARCH = Duration.ofSeconds(5);

  private final Topic source;
  private final MqttTemplate template;
  private final Sink.Opener opener;
  private final SequencedSet<String> suspect = new LinkedHashSet<>();
  private final SequencedSet<String> denied = new LinkedHashSet<>();

  /** The position through which all messages are in suspect or denied topics. */
  private long searchedThrough;

  /** The position of the message that was accepted ahead, until the sink writes again; or 0. */
  private long acceptedAhead;

  /**
   * @param source the messages of the sink. The node sends a subscriber too few of them ahead
   */
  DeniedTopics(Topic source, MqttTemplate template, Sink.Opener opener) {
    this.source = source;
    this.template = template;
    this.opener = opener;
  }

  /** Whether the broker has refused this message's topic, and has accepted another one since. */
  boolean has(Delivery message) {
    return (!message.isRetry() && message.sequence() < acceptedAhead)
        || denied.contains(topicOf(message));
  }

  void onRefused(Delivery message) {
    add(topicOf(message), suspect);
  }

  void onWritten(List<Delivery> messages) {
    searchedThrough = 0;
    acceptedAhead = 0;
    if (suspect.isEmpty() && denied.isEmpty()) {
      return;
    }
    List<String> accepted = messages.stream().map(this::topicOf).toList();
    if (accepted.stream().anyMatch(suspect::contains)) {
      // The broker was repaired, or its refusal was not about the topic.
      suspect.clear();
    }
    confirmSuspects();
    accepted.forEach(denied::remove);
  }

  private void confirmSuspects() {
    suspect.forEach(topic -> add(topic, denied));
    suspect.clear();
  }

  /**
   * Returns whether the broker accepts a message that waits behind a refused one. Each call
   * continues the search of the one before.
   *
   * @param isDue whether the sink will write a message
   */
  boolean acceptsLater(Delivery refused, Predicate<Delivery> isDue) throws InterruptedException {
    if (refused.isRetry()) {
      // The messages behind its position were written long ago.
      return false;
    }
    long end = System.nanoTime() + SEARCH.toNanos();
    try (Inbox inbox = new Inbox()) {
      source
          .messagesAfter(Math.max(searchedThrough, refused.sequence()))
          .subscribe(inbox.forMessages());
      for (List<Delivery> next = inbox.take(1);
          !next.isEmpty() && end - System.nanoTime() > 0;
          next = inbox.take(1)) {
        Delivery later = next.getFirst();
        String topic = topicOf(later);
        boolean isUntried = !suspect.contains(topic) && !denied.contains(topic);
        if (isUntried && isDue.test(later) && !MqttExpiry.isOver(later) && isAccepted(later)) {
          LOG.info("the broker works, because it has accepted the later {}", Item.name(later));
          acceptedAhead = later.sequence();
          confirmSuspects();
          return true;
        }
        searchedThrough = later.sequence();
      }
    } catch (InterruptedException interruption) {
      throw interruption;
    } catch (Exception failure) {
      LOG.warn("cannot try a later message at the broker: {}", failure.toString());
    }
    return false;
  }

  private boolean isAccepted(Delivery message) throws Exception {
    try (Sink sink = opener.open()) {
      sink.write(List.of(new Item(message, Optional.empty())), Written.NONE);
      return true;
    } catch (DestinationException failure) {
      switch (failure.kind()) {
        case REFUSED, CLOSED -> onRefused(message);
        case UNFIT -> {}
        case OUTAGE, GONE -> throw failure;
      }
      return false;
    }
  }

  private String topicOf(Delivery message) {
    return template.topicOf(message.message().orElseThrow());
  }

  private static void add(String topic, SequencedSet<String> topics) {
    topics.addLast(topic);
    if (topics.size() > MAX_TOPICS) {
      topics.removeFirst();
    }
  }
}
