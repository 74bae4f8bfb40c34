package dev.sorcha.peer.app.service;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sends heartbeats to the service manager until the process ends. Sends none while the process
 * hangs, so that the manager restarts it.
 */
public final class Heartbeat {

  /** Interval without a watchdog: the status of the service is never older. */
  private static final Duration STATUS_INTERVAL = Duration.ofSeconds(30);

  /**
   * Longest interval with a watchdog. The gap that a hang leaves is up to two intervals longer than
   * the time in which the node reports it, which begins 10 s into the hang. With less than half of
   * that, a node that recovers within the watchdog's timeout is never killed.
   */
  private static final Duration MAX_WATCHDOG_INTERVAL = Duration.ofSeconds(4);

  private Heartbeat() {}

  /**
   * Starts to send, if there is a service manager.
   *
   * @param status one line for people; empty if the process hangs
   */
  public static void start(ServiceManager manager, Supplier<Optional<String>> status) {
    if (manager.isPresent()) {
      // Not a virtual thread: other work must not delay it.
      Thread.ofPlatform().daemon().name("heartbeat").start(() -> run(manager, status));
    }
  }

  private static void run(ServiceManager manager, Supplier<Optional<String>> status) {
    try {
      while (true) {
        Thread.sleep(pause(manager));
        beat(manager, status);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  static Duration pause(ServiceManager manager) {
    return manager
        .watchdog()
        .map(limit -> limit.dividedBy(2))
        .map(half -> half.compareTo(MAX_WATCHDOG_INTERVAL) < 0 ? half : MAX_WATCHDOG_INTERVAL)
        .orElse(STATUS_INTERVAL);
  }

  static void beat(ServiceManager manager, Supplier<Optional<String>> status) {
    status.get().ifPresent(manager::alive);
  }
}
