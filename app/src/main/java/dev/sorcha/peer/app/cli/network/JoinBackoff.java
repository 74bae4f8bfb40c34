package dev.sorcha.peer.app.cli.network;

import java.time.Duration;
import java.util.function.Consumer;

/** Paces the attempts to reach a network's authority, and tells the operator about the wait. */
public final class JoinBackoff {

  private static final Duration FIRST_DELAY = Duration.ofMillis(500);

  /** Short, because machines that start together should not wait long for each other. */
  private static final Duration MAX_DELAY = Duration.ofSeconds(5);

  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  private final Consumer<String> report;
  private Duration delay = FIRST_DELAY;
  private Duration sinceReport = REPORT_INTERVAL;

  public JoinBackoff(Consumer<String> report) {
    this.report = report;
  }

  /** Reports a failed attempt, at most once a minute, and returns the delay before the next one. */
  public Duration after(Exception failure) {
    if (sinceReport.compareTo(REPORT_INTERVAL) >= 0) {
      report.accept(String.valueOf(failure.getMessage()));
      sinceReport = Duration.ZERO;
    }
    Duration pause = delay;
    sinceReport = sinceReport.plus(pause);
    Duration doubled = pause.multipliedBy(2);
    delay = doubled.compareTo(MAX_DELAY) < 0 ? doubled : MAX_DELAY;
    return pause;
  }
}
