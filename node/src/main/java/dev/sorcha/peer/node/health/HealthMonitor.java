package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.loop.IdleThrottle;
import dev.sorcha.peer.core.health.Board;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.Rules;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Checks the node's health every {@link #INTERVAL} and on request, and reports raised and cleared
 * findings. It also works while the node hangs. An idle leaf skips most periodic checks.
 */
final class HealthMonitor implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** A verdict is reused up to this age. */
  private static final Duration MAX_AGE = Duration.ofMillis(500);

  private final Supplier<Facts> facts;
  private final InstantSource clock;
  private final BiConsumer<Facts, Board.Look> listener;
  private final Board board = new Board();
  private volatile Optional<Thread> thread = Optional.empty();
  private volatile HealthVerdict latest = new HealthVerdict(List.of());
  private Instant checkedAt = Instant.MIN;

  /**
   * @param facts supplies the facts within about a second, even if the node hangs
   * @param listener receives each result with its facts, one at a time
   */
  HealthMonitor(
      Supplier<Facts> facts, InstantSource clock, BiConsumer<Facts, Board.Look> listener) {
    this.facts = facts;
    this.clock = clock;
    this.listener = listener;
  }

  void start(IdleThrottle throttle) {
    thread =
        Optional.of(Thread.ofPlatform().daemon().name("health-watch").start(() -> run(throttle)));
  }

  private void run(IdleThrottle throttle) {
    try {
      while (true) {
        if (throttle.admitRound()) {
          check();
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a verdict that is at most half a second old. */
  synchronized HealthVerdict check() {
    return checkedAt.isAfter(clock.instant().minus(MAX_AGE)) ? latest : checkNow();
  }

  synchronized HealthVerdict checkNow() {
    Facts now = facts.get();
    checkedAt = now.now();
    Board.Look look = board.look(Rules.findings(now), now.now());
    latest = look.verdict();
    listener.accept(now, look);
    return latest;
  }

  /** Returns the latest verdict without blocking. */
  HealthVerdict latest() {
    return latest;
  }

  @Override
  public void close() {
    thread.ifPresent(Thread::interrupt);
  }
}
