package dev.sorcha.peer.api.dashboard;

import java.util.ArrayList;
import java.util.List;

/**
 * Samples for the dashboard's charts: {@value #SECONDS} of one second and {@value #MINUTES} of one
 * minute, in memory only. Thread-safe.
 *
 * <p>A sample holds counters; a rate is the difference of two samples.
 */
final class SampleHistory {

  /** Ten minutes. */
  static final int SECONDS = 600;

  /** A day. */
  static final int MINUTES = 1_440;

  private final List<Sample> seconds = new ArrayList<>();
  private final List<Sample> minutes = new ArrayList<>();

  /**
   * Counters and gauges at one moment.
   *
   * @param at Unix milliseconds
   * @param reachable reachable peers
   * @param outbox transactions in the outbox
   */
  record Sample(
      long at,
      long sentBytes,
      long receivedBytes,
      long submitted,
      long received,
      int reachable,
      int outbox) {}

  /**
   * Adds the sample of this second. The first one in a minute is also the sample of that minute.
   */
  synchronized void add(Sample sample) {
    seconds.add(sample);
    if (seconds.size() > SECONDS) {
      seconds.removeFirst();
    }
    if (minutes.isEmpty() || sample.at() / 60_000 != minutes.getLast().at() / 60_000) {
      minutes.add(sample);
      if (minutes.size() > MINUTES) {
        minutes.removeFirst();
      }
    }
  }

  /** Returns up to ten minutes of samples, oldest first. */
  synchronized List<Sample> seconds() {
    return List.copyOf(seconds);
  }

  /** Returns up to a day of samples, oldest first. */
  synchronized List<Sample> minutes() {
    return List.copyOf(minutes);
  }
}
