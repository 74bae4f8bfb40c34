package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.sinks.MqttSession.Arrival;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the MQTT messages of one route in its topic, and acknowledges each to the broker when
 * the node has it on disk. A route has its own session, so it never waits behind another one.
 *
 * <p>Invariant: one batch is at the node at a time, and each attempt begins with the oldest
 * unacknowledged message. A failure can therefore repeat messages, but cannot reorder their first
 * deliveries.
 *
 * <p>Only a fault of the message itself skips it. After any other failure, including a missing
 * right, the route disconnects, and the broker keeps the messages for the next attempt.
 */
final class MqttImporter implements Runnable {

  /** Header with the topic that a message had at the broker. */
  static final String NAME_HEADER = "mqtt-topic";

  private static final Logger LOG = LoggerFactory.getLogger(MqttImporter.class);

  private static final int TOO_LARGE = 413;
  private static final int MAX_LOGGED_NAME = 200;

  /** A batch that takes this long is reported, and no longer delays a stop. */
  private static final long SLOW_SECONDS = 10;

  private static final Duration REPORTS = Duration.ofMinutes(1);

  /** A route whose settings are valid. */
  record Route(String clientId, List<MqttTopicFilter> filters, String topic, Duration linger) {}

  /** A message for the node, with its place in the batch. */
  private record Due(int index, OutgoingMessage message) {}

  private final Route route;
  private final MqttBroker broker;
  private final Secrets secrets;

  /** Gathers until it is flushed, so that no message is sent after an earlier one has failed. */
  private final Topic topic;

  private final Backoff backoff = new Backoff();
  private boolean hasExplainedFormerFilter;
  private long published;
  private long skipped;
  private long reported = System.nanoTime();

  MqttImporter(Route route, MqttBroker broker, Peer peer, Secrets secrets) {
    this.route = route;
    this.broker = broker;
    this.secrets = secrets;
    this.topic = peer.topic(route.topic()).withLinger(Duration.ofHours(1));
  }

  /** Runs until {@link #stop}. */
  @Override
  public void run() {
    try {
      while (!backoff.isStopped()) {
        try (MqttSession session = new MqttSession(broker, route.clientId(), route.filters())) {
          transfer(session);
        } catch (IOException | RuntimeException failure) {
          long millis = backoff.onFailure(Duration.ZERO);
          LOG.warn(
              "the route to {} failed, trying again in {} ms: {}",
              route.topic(),
              millis,
              secrets.describe(failure));
          backoff.sleep(millis);
        }
      }
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends {@link #run} after the current batch. The broker keeps the messages behind it. */
  void stop() {
    backoff.stop();
  }

  private void transfer(MqttSession session) throws IOException, InterruptedException {
    while (!backoff.isStopped()) {
      List<Arrival> batch = session.take(route.linger());
      if (!batch.isEmpty()) {
        publish(session, batch);
      }
      if (session.isSubscribed()) {
        backoff
            .reset()
            .ifPresent(seconds ->
                LOG.info("the route to {} is open again after {} s", route.topic(), seconds));
      }
      report();
    }
  }

  private void publish(MqttSession session, List<Arrival> batch)
      throws IOException, InterruptedException {
    List<Due> due = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      int index = i;
      converted(batch.get(i).message()).ifPresent(it -> due.add(new Due(index, it)));
    }
    int next = 0;
    try {
      while (next < due.size()) {
        for (CompletableFuture<?> receipt : send(due.subList(next, due.size()))) {
          Optional<PeerException> refusal = await(receipt);
          if (refusal.isPresent()) {
            skipOrThrow(batch.get(due.get(next).index()).message(), refusal.get());
            next++;
            // The later ones have failed only because of this one, and are sent again.
            break;
          }
          next++;
          published++;
        }
      }
    } finally {
      session.acknowledge(next < due.size() ? batch.subList(0, due.get(next).index()) : batch);
    }
  }

  /** Returns the message for the node; empty if it is not imported. */
  private Optional<OutgoingMessage> converted(Mqtt5Publish message) {
    if (MqttSink.isMarked(message)) {
      return Optional.empty();
    }
    if (route.filters().stream().noneMatch(filter -> filter.matches(message.getTopic()))) {
      if (!hasExplainedFormerFilter) {
        hasExplainedFormerFilter = true;
        LOG.warn(
            "skipping messages such as {}, which match only a former filter of the session {}",
            nameOf(message),
            route.clientId());
      }
      skipped++;
      return Optional.empty();
    }
    try {
      return Optional.of(
          OutgoingMessage.of(message.getPayloadAsBytes())
              .withHeader(NAME_HEADER, message.getTopic().toString()));
    } catch (IllegalArgumentException unfit) {
      skip(message, "its topic does not fit into a header: " + unfit.getMessage());
      return Optional.empty();
    }
  }

  private List<CompletableFuture<?>> send(List<Due> messages) {
    List<CompletableFuture<?>> receipts = new ArrayList<>();
    messages.forEach(each -> receipts.add(topic.publish(each.message()).toCompletableFuture()));
    var _ = topic.flush();
    return receipts;
  }

  /** Returns the node's refusal; empty if it has the message. The client limits the wait. */
  private Optional<PeerException> await(CompletableFuture<?> receipt)
      throws IOException, InterruptedException {
    for (boolean isReported = false; ; isReported = true) {
      try {
        receipt.get(SLOW_SECONDS, TimeUnit.SECONDS);
        return Optional.empty();
      } catch (ExecutionException failed) {
        if (failed.getCause() instanceof PeerException refusal) {
          return Optional.of(refusal);
        }
        throw new IOException("cannot publish", failed.getCause());
      } catch (TimeoutException slow) {
        if (backoff.isStopped()) {
          throw new IOException("the node did not take a batch before the stop");
        }
        if (!isReported) {
          LOG.warn("the route to {} is waiting for the node, which is full or away", route.topic());
        }
      }
    }
  }

  private void skipOrThrow(Mqtt5Publish message, PeerException refusal) {
    if (refusal.status() != TOO_LARGE || refusal.isNotSent()) {
      throw refusal;
    }
    skip(message, secrets.describe(refusal));
  }

  private void skip(Mqtt5Publish message, String reason) {
    skipped++;
    LOG.warn("skipped a message of {}: {}", nameOf(message), reason);
  }

  /** A device chooses the name, so it must not be able to forge log lines. */
  private static String nameOf(Mqtt5Publish message) {
    String name = MessageFormat.percentEncoded(message.getTopic().toString());
    return name.substring(0, Math.min(name.length(), MAX_LOGGED_NAME));
  }

  private void report() {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - reported);
    if (elapsed.compareTo(REPORTS) < 0) {
      return;
    }
    if (published + skipped > 0) {
      LOG.info(
          "published {} messages in {} and skipped {} in {} s",
          published,
          route.topic(),
          skipped,
          elapsed.toSeconds());
    }
    reported = System.nanoTime();
    published = 0;
    skipped = 0;
  }
}
