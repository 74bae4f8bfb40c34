package dev.sorcha.peer.sinks;

import dev.sorcha.peer.sinks.packets.MqttArrival;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what becomes of a route's messages, and tells the operator without flooding the log. */
final class MqttReport {

  /** The lines keep the name under which operators know them. */
  private static final Logger LOG = LoggerFactory.getLogger(MqttImporter.class);

  private static final int MAX_LOGGED_NAME = 200;
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** Why a message was not stored. */
  enum Skip {
    TOO_LARGE("the node finds them too large"),
    UNFIT_TOPIC("their topics do not fit into a header"),
    NOT_RETAINED("the route takes only retained messages"),
    LOOP("a bridge has written them"),
    FORMER_FILTER("they belong to a former filter of the route's session"),
    OVERFLOW("the route is full and waits for the node, and the broker keeps no copy"),
    STOPPED("the node did not confirm them before the stop, and the broker keeps no copy");

    private final String explanation;

    Skip(String explanation) {
      this.explanation = explanation;
    }

    /** Returns its name in the metrics and the log. */
    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final String topic;
  private final Map<Skip, Long> skipped = new EnumMap<>(Skip.class);
  private final Map<Skip, Long> recentlySkipped = new EnumMap<>(Skip.class);
  private final Set<String> usedFormats = new HashSet<>();
  private long published;
  private long recentlyPublished;
  private long summarized = System.nanoTime();

  MqttReport(String topic) {
    this.topic = topic;
  }

  /** A device chooses the name, so it must not be able to forge log lines. */
  static String nameOf(MqttArrival message) {
    return nameOf(message.topic());
  }

  static String nameOf(String topic) {
    String name = MessageFormat.percentEncoded(topic);
    return name.substring(0, Math.min(name.length(), MAX_LOGGED_NAME));
  }

  String topic() {
    return topic;
  }

  synchronized long published() {
    return published;
  }

  synchronized long skipped(Skip reason) {
    return skipped.getOrDefault(reason, 0L);
  }

  synchronized void onPublished() {
    published++;
    recentlyPublished++;
  }

  /** Counts a message, and explains the first one of each reason. */
  synchronized void onSkipped(MqttArrival message, Skip reason) {
    if (count(reason) == 1) {
      // A route whose filters include such messages is meant to skip them.
      (reason == Skip.LOOP || reason == Skip.NOT_RETAINED ? LOG.atInfo() : LOG.atWarn())
          .log(
              "the route to {} skips messages such as {} ({}): {}",
              topic,
              nameOf(message),
              reason.word(),
              reason.explanation);
    }
  }

  /** Counts a message that is itself at fault, and names it. */
  synchronized void onUnfit(MqttArrival message, Skip reason, String detail) {
    var _ = count(reason);
    LOG.warn("skipped a message of {}: {}", nameOf(message), detail);
  }

  private long count(Skip reason) {
    recentlySkipped.merge(reason, 1L, Long::sum);
    return skipped.merge(reason, 1L, Long::sum);
  }

  /** Logs a warning, unless the route has logged one with this constant format before. */
  synchronized void warnOnce(String format, Object... arguments) {
    if (usedFormats.add(format)) {
      LOG.warn(format, arguments);
    }
  }

  synchronized void summarizeIfDue() {
    if (System.nanoTime() - summarized >= INTERVAL.toNanos()) {
      summarize();
    }
  }

  /** Logs the counts since the last summary, if there are any. */
  synchronized void summarize() {
    long now = System.nanoTime();
    long allSkipped = recentlySkipped.values().stream().mapToLong(it -> it).sum();
    if (recentlyPublished + allSkipped > 0) {
      String reasons =
          recentlySkipped.entrySet().stream()
              .map(it -> it.getKey().word() + " " + it.getValue())
              .collect(Collectors.joining(", ", " (", ")"));
      LOG.info(
          "published {} messages in {} and skipped {} in {} s{}",
          recentlyPublished,
          topic,
          allSkipped,
          Duration.ofNanos(now - summarized).toSeconds(),
          allSkipped == 0 ? "" : reasons);
    }
    summarized = now;
    recentlyPublished = 0;
    recentlySkipped.clear();
  }
}
