package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.health.Facts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/** Derives the age of one subscriber's backlog, and its rate, from periodic samples. */
final class SubscriberProgress {

  /** The period over which the rate is averaged. */
  private static final Duration RATE_PERIOD = Duration.ofSeconds(10);

  private record Sample(long position, Instant at) {}

  /** The acknowledged positions within the period of the rate, oldest first. */
  private final Deque<Sample> samples = new ArrayDeque<>();

  /** The newest transaction at some time, until the subscriber acknowledges it. */
  private Sample awaited = new Sample(0, Instant.MIN);

  private Instant stalledSince = Instant.MIN;
  private boolean hadBacklog;

  /** Adds a sample. */
  Facts.Backlog update(Subscriber subscriber, SubscriberMonitor.Count count, Instant now) {
    long position = count.handled();
    long behind = count.behind();
    // Without a backlog, the newest sequence may be one that no transaction has.
    boolean isFresh = !hadBacklog || behind == 0;
    if (isFresh || awaited.position() <= subscriber.acknowledged()) {
      awaited = new Sample(count.newest(), now);
    }
    if (isFresh || subscriber.suspended() || position != samples.getLast().position()) {
      stalledSince = now;
    }
    hadBacklog = behind > 0;
    return new Facts.Backlog(
        subscriber.name(),
        behind,
        Duration.between(awaited.at(), now),
        Duration.between(stalledSince, now),
        rate(new Sample(position, now)),
        subscriber.suspended(),
        subscriber.readsTopics());
  }

  private double rate(Sample latest) {
    samples.addLast(latest);
    Instant start = latest.at().minus(RATE_PERIOD);
    while (samples.size() > 2 && samples.getFirst().at().isBefore(start)) {
      samples.removeFirst();
    }
    Sample first = samples.getFirst();
    long millis = Duration.between(first.at(), latest.at()).toMillis();
    return millis <= 0 ? 0 : Math.max(0, latest.position() - first.position()) * 1e3 / millis;
  }
}
