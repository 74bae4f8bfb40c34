package dev.sorcha.peer.node.logging;

import dev.sorcha.peer.api.service.admin.LogLevel;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the level of this program's log for a limited time, so that a forgotten change cannot
 * fill the disk. The level applies to the whole process. Without Logback, the level cannot be
 * changed.
 */
public final class LogSwitch {

  private final Level ours;
  private final Clock clock;
  private final Later later;
  private final String usual;
  private Optional<Instant> until = Optional.empty();

  /** Schedules an action. */
  public interface Later {
    void after(Duration time, Runnable task);
  }

  /** Level of one logger, in the words of {@link LogLevel#WORDS}. */
  interface Level {
    String now();

    void set(String word);
  }

  /** Creates the switch for this process. */
  public LogSwitch() {
    this(
        "dev.sorcha",
        Clock.systemUTC(),
        (time, task) ->
            CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                .execute(task));
  }

  public LogSwitch(String logger, Clock clock, Later later) {
    this.ours = levelOf(logger);
    this.clock = clock;
    this.later = later;
    this.usual = ours.now();
  }

  public synchronized LogLevel now() {
    return new LogLevel(ours.now(), usual, until);
  }

  /**
   * Sets the level for this time.
   *
   * @param word one of {@link LogLevel#WORDS}
   */
  public synchronized LogLevel set(String word, Duration time) {
    ours.set(word);
    if (word.equals(usual)) {
      until = Optional.empty();
    } else {
      Instant end = clock.instant().plus(time);
      until = Optional.of(end);
      later.after(time, () -> fallBack(end));
    }
    return now();
  }

  private synchronized void fallBack(Instant end) {
    // A later change has its own end.
    if (until.equals(Optional.of(end))) {
      ours.set(usual);
      until = Optional.empty();
    }
  }

  private static Level levelOf(String logger) {
    // Compared by name, because Logback's classes may be absent.
    String library = LoggerFactory.getILoggerFactory().getClass().getName();
    return library.startsWith("ch.qos.logback.") ? new LogbackLevel(logger) : new Fixed(logger);
  }

  /** Reads the level through SLF4J, which cannot set it. */
  private record Fixed(String logger) implements Level {

    @Override
    public String now() {
      Logger log = LoggerFactory.getLogger(logger);
      return LogLevel.WORDS.reversed().stream()
          .filter(word -> log.isEnabledForLevel(org.slf4j.event.Level.valueOf(upper(word))))
          .findFirst()
          .orElse("off");
    }

    @Override
    public void set(String word) {}

    private static String upper(String word) {
      return word.toUpperCase(Locale.ROOT);
    }
  }
}
