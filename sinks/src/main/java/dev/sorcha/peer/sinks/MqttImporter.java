package dev.sorcha.peer.sinks;

import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.sinks.MqttReport.Skip;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import dev.sorcha.peer.sinks.packets.MqttArrival;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the MQTT messages of one route in its topic or table, and acknowledges each to the broker
 * when the node has it on disk. A route has its own session, so it never waits behind another one.
 *
 * <p>Invariant: one batch is at the node at a time, and each attempt begins with the oldest
 * unacknowledged message. A failure can therefore repeat messages, but cannot reorder their first
 * deliveries.
 *
 * <p>After a failure of the node, including a missing right, the route disconnects. The broker
 * keeps the messages for the next attempt, and the backlog those that the broker cannot keep. When
 * the connection ends or the route stops, it first stores its backlog.
 */
final class MqttImporter {

  /** Header with the topic that a message had at the broker. */
  static final String NAME_HEADER = "mqtt-topic";

  private static final Logger LOG = LoggerFactory.getLogger(MqttImporter.class);

  private static final int TOO_LARGE = 413;

  /** A batch that takes this long is reported, and no longer delays a stop. */
  private static final long SLOW_SECONDS = 10;

  /** At the stop, the time for which it reads what the broker had already sent. */
  private static final Duration LAST_MESSAGES = Duration.ofSeconds(5);

  /** How often a route asks whether the node still owns its table, and settles its doubts. */
  private static final Duration TABLE_CHECKS = Duration.ofSeconds(5);

  /** A route whose settings are valid. */
  record Route(
      String clientId, List<MqttTopicFilter> filters, String topic, Duration linger, Mode mode) {}

  /** What a route makes of its MQTT messages. */
  enum Mode {
    MESSAGES,
    /** An expiry interval becomes the message's deadline. */
    EXPIRING_MESSAGES,
    /** Retained messages change the node's table of values, and the others are skipped. */
    TABLE
  }

  /** What the route has done with a message of a batch. */
  private sealed interface Step {
    record Sent(CompletableFuture<?> receipt) implements Step {}

    record Skipped(Skip reason) implements Step {}

    /** No key of a table can have its topic. */
    record Unfit(String detail) implements Step {}

    /** A marker takes its place, because no header can have its topic. */
    record Marked(CompletableFuture<?> receipt, String detail) implements Step {}

    /** A marker tells of messages that were counted when they were dropped. */
    record Gap(CompletableFuture<?> receipt) implements Step {}

    record Nothing() implements Step {}
  }

  private final Route route;
  private final MqttBroker broker;
  private final Secrets secrets;

  /** Gathers until it is flushed, so that no message is sent after an earlier one has failed. */
  private final Topic topic;

  private final MqttTableWriter table;
  private final MqttReport report;
  private final MqttBacklog backlog;
  private final Backoff backoff = new Backoff();

  MqttImporter(Route route, MqttBroker broker, Peer peer, Secrets secrets) {
    this.route = route;
    this.broker = broker;
    this.secrets = secrets;
    this.topic = peer.topic(route.topic()).withLinger(Duration.ofHours(1));
    this.table = new MqttTableWriter(peer.values(route.topic()));
    this.report = new MqttReport(route.topic());
    this.backlog = new MqttBacklog(report);
  }

  MqttReport report() {
    return report;
  }

  /** Runs until {@link #stop}, or until the broker turns out not to suit the bridge's settings. */
  void run() throws ConfigException {
    try {
      transferUntilStopped();
    } catch (IOException | RuntimeException failure) {
      LOG.warn("the route to {} failed at its end: {}", route.topic(), secrets.describe(failure));
    } catch (InterruptedException end) {
      Thread.currentThread().interrupt();
    } finally {
      backlog.discard();
      report.summarize();
    }
  }

  /** Ends {@link #run} once the backlog is stored. The broker keeps the messages behind it. */
  void stop() {
    backoff.stop();
  }

  private void transferUntilStopped() throws IOException, InterruptedException, ConfigException {
    while (!backoff.isStopped()) {
      try (MqttSession session = connect()) {
        transfer(session);
        finish(session);
      } catch (IOException | RuntimeException failure) {
        if (backoff.isStopped()) {
          throw failure;
        }
        long millis = backoff.onFailure(Duration.ZERO);
        LOG.warn(
            "the route to {} failed, trying again in {} ms: {}",
            route.topic(),
            millis,
            secrets.describe(failure));
        report.summarizeIfDue();
        backoff.sleep(millis);
      }
    }
    storeBacklog(_ -> {});
  }

  private MqttSession connect() throws IOException, InterruptedException, ConfigException {
    try {
      return new MqttSession(broker, route, backlog, report);
    } catch (IOException | ConfigException unreachable) {
      storeBacklog(_ -> {});
      throw unreachable;
    }
  }

  private void transfer(MqttSession session) throws IOException, InterruptedException {
    long nextCheck = System.nanoTime();
    OvertakingKeys overtaking = new OvertakingKeys();
    boolean needsRetained = true;
    while (!backoff.isStopped()) {
      List<MqttArrival> batch = backlog.awaitBatch(route.linger());
      boolean catchesUp = batch.size() == backlog.size();
      publish(batch, session::acknowledge);
      session.requireUsable();
      if (route.mode() == Mode.TABLE) {
        batch.forEach(overtaking::onArrival);
        if (System.nanoTime() - nextCheck >= 0) {
          boolean wasAway = checkTable();
          needsRetained |= wasAway || overtaking.isInDoubt();
          nextCheck = System.nanoTime() + TABLE_CHECKS.toNanos();
        }
        if (needsRetained && catchesUp) {
          // Not earlier, or each attempt at a node that refuses would add them all to the queue.
          session.askForRetained();
          overtaking.onAsked();
          needsRetained = false;
        }
      }
      if (session.isSubscribed() && !session.hasEnded()) {
        backoff
            .reset()
            .ifPresent(seconds ->
                LOG.info("the route to {} is open again after {} s", route.topic(), seconds));
      }
      reportWindow();
      report.summarizeIfDue();
    }
  }

  /**
   * A restore sets the table back, so the route must fetch the retained messages again, even if no
   * device has published meanwhile. The pause fails this check, which leads to a new connection.
   *
   * @return whether the node was away, so that a script may have ended a pause between two attempts
   */
  private boolean checkTable() throws IOException, InterruptedException {
    long start = System.nanoTime();
    Optional<PeerException> refusal = await(table.check());
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    return System.nanoTime() - start >= TABLE_CHECKS.toNanos();
  }

  /** Stores what has gathered, and then what the broker sends until it has closed its socket. */
  private void finish(MqttSession session) throws IOException, InterruptedException {
    session.stopTaking();
    storeBacklog(session::acknowledge);
    session.disconnect();
    long end = System.nanoTime() + LAST_MESSAGES.toNanos();
    while (!session.hasEnded() && System.nanoTime() - end < 0) {
      publish(backlog.awaitBatch(Duration.ZERO), session::acknowledge);
    }
    storeBacklog(session::acknowledge);
  }

  /** Stores the messages that the backlog has now, without lingering. */
  private void storeBacklog(Consumer<List<Integer>> acknowledge)
      throws IOException, InterruptedException {
    for (int left = backlog.size(); left > 0; ) {
      List<MqttArrival> batch = backlog.awaitBatch(Duration.ZERO);
      publish(batch, acknowledge);
      left -= batch.size();
    }
  }

  private void reportWindow() {
    OptionalInt window = backlog.brokerWindow();
    if (window.isPresent() && route.linger().compareTo(MqttWindow.MIN_TELLING_LINGER) >= 0) {
      report.warnOnce(
          "{} seems to send at most {} unacknowledged messages, so the batches of the route to {}"
              + " end there instead of lingering",
          broker,
          window.getAsInt(),
          route.topic());
    }
  }

  private void publish(List<MqttArrival> batch, Consumer<List<Integer>> acknowledge)
      throws IOException, InterruptedException {
    int finished = 0;
    try {
      while (finished < batch.size()) {
        List<Step> steps = batch.stream().skip(finished).map(this::begin).toList();
        if (route.mode() == Mode.TABLE) {
          table.flush();
        } else {
          var _ = topic.flush();
        }
        for (Step step : steps) {
          boolean isRefused = !complete(batch.get(finished), step);
          finished++;
          if (isRefused && route.mode() != Mode.TABLE) {
            // The later ones have failed only because of this one, and are sent again.
            break;
          }
        }
      }
    } finally {
      if (finished > 0) {
        acknowledge.accept(backlog.remove(finished));
      }
    }
  }

  private Step begin(MqttArrival message) {
    return switch (message.kind()) {
      case MATCHING -> send(message);
      case UNMATCHED -> {
        report.warnOnce(
            "the route to {} imports messages such as {}, which match none of its filters: the"
                + " broker has renamed them, or the session {} has a former filter",
            route.topic(),
            MqttReport.nameOf(message),
            route.clientId());
        yield send(message);
      }
      case FORMER_FILTER -> new Step.Skipped(Skip.FORMER_FILTER);
      case ECHO -> new Step.Skipped(Skip.LOOP);
      case STORED -> new Step.Nothing();
      // A table gets its values from the retained messages of the next connection.
      case OVERFLOW ->
          route.mode() == Mode.TABLE ? new Step.Nothing() : new Step.Gap(publishMarker(message));
    };
  }

  private Step send(MqttArrival message) {
    return route.mode() == Mode.TABLE ? sendToTable(message) : sendToTopic(message);
  }

  private Step sendToTable(MqttArrival message) {
    try {
      return message.isRetained()
          ? new Step.Sent(table.add(message))
          : new Step.Skipped(Skip.NOT_RETAINED);
    } catch (IllegalArgumentException unfit) {
      return new Step.Unfit("its topic is no valid key (" + unfit.getMessage() + ")");
    }
  }

  private Step sendToTopic(MqttArrival message) {
    OutgoingMessage converted;
    try {
      converted = OutgoingMessage.of(message.payload()).withHeader(NAME_HEADER, message.topic());
    } catch (IllegalArgumentException unfit) {
      return new Step.Marked(
          publishMarker(message), "its topic does not fit into a header: " + unfit.getMessage());
    }
    if (route.mode() == Mode.EXPIRING_MESSAGES && message.expiresAt().isPresent()) {
      converted = converted.withExpiry(message.expiresAt().get());
    }
    return new Step.Sent(topic.publish(converted).toCompletableFuture());
  }

  /** Publishes what tells readers of a gap in place of a message. */
  private CompletableFuture<?> publishMarker(MqttArrival message) {
    OutgoingMessage marker = OutgoingMessage.tooLarge(message.payload().length);
    try {
      marker = marker.withHeader(NAME_HEADER, message.topic());
    } catch (IllegalArgumentException unfit) {
      // The gap matters more than the name, which the log has.
    }
    return topic.publish(marker).toCompletableFuture();
  }

  /** Counts a message once its fate is final. Returns false if the node has refused only it. */
  private boolean complete(MqttArrival message, Step step)
      throws IOException, InterruptedException {
    switch (step) {
      case Step.Sent(var receipt) -> {
        Optional<PeerException> refusal = await(receipt);
        if (refusal.isPresent()) {
          skipOrThrow(message, refusal.get());
          return false;
        }
        report.onPublished();
      }
      case Step.Skipped(var reason) -> report.onSkipped(message, reason);
      case Step.Unfit(var detail) -> report.onUnfit(message, Skip.UNFIT_TOPIC, detail);
      case Step.Marked(var receipt, var detail) -> {
        requireStored(receipt);
        report.onUnfit(message, Skip.UNFIT_TOPIC, detail);
      }
      case Step.Gap(var receipt) -> requireStored(receipt);
      case Step.Nothing _ -> {}
    }
    return true;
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

  private void requireStored(CompletableFuture<?> receipt)
      throws IOException, InterruptedException {
    Optional<PeerException> refusal = await(receipt);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  private void skipOrThrow(MqttArrival message, PeerException refusal)
      throws IOException, InterruptedException {
    if (refusal.status() != TOO_LARGE || refusal.isNotSent()) {
      throw refusal;
    }
    if (route.mode() != Mode.TABLE) {
      CompletableFuture<?> receipt = publishMarker(message);
      var _ = topic.flush();
      requireStored(receipt);
    }
    report.onUnfit(message, Skip.TOO_LARGE, secrets.describe(refusal));
  }
}
