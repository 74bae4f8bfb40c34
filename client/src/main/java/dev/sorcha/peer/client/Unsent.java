package dev.sorcha.peer.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Counts a client's messages and transactions that have no outcome yet, so that none is lost
 * without a warning. The client's threads are daemons, so a shutdown hook waits for them.
 *
 * <p>The hook is registered only while something waits, and so keeps no idle client in memory. It
 * leaves the client open for the application's own hooks.
 */
final class Unsent {

  /** This is half of the time after which Docker kills a container that is stopping. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  private final Thread hook = new Thread(this::onExit, "sorcha-peer-exit");
  private volatile Runnable stopLingering = () -> {};
  private long added;
  private long ended;
  private boolean isReported;
  private boolean isExiting;

  /** Sets what makes the lingering messages leave when the program ends. */
  void beforeExit(Runnable task) {
    stopLingering = task;
  }

  synchronized void add() {
    if (added++ == ended && !isExiting) {
      try {
        Runtime.getRuntime().addShutdownHook(hook);
      } catch (IllegalStateException exiting) {
        isExiting = true;
      }
    }
  }

  synchronized void remove(int count) {
    ended += count;
    if (ended == added) {
      removeHook();
    }
    notifyAll();
  }

  private synchronized void removeHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException exiting) {
      isExiting = true;
    }
  }

  private void onExit() {
    stopLingering.run();
    long deadlineNanos = System.nanoTime() + EXIT_TIMEOUT.toNanos();
    synchronized (this) {
      // Other threads may go on publishing, which must not delay the exit.
      long awaited = added;
      try {
        for (long left = EXIT_TIMEOUT.toNanos();
            ended < awaited && left > 0;
            left = deadlineNanos - System.nanoTime()) {
          TimeUnit.NANOSECONDS.timedWait(this, left);
        }
      } catch (InterruptedException interruption) {
        Thread.currentThread().interrupt();
      }
    }
    report("the program is ending");
  }

  /** Warns once of what still waits. */
  void report(String reason) {
    String warning;
    boolean mayLog;
    synchronized (this) {
      if (isReported || ended == added) {
        return;
      }
      isReported = true;
      removeHook();
      mayLog = !isExiting;
      warning = (added - ended) + " messages or transactions may not have reached the node, and ";
    }
    if (mayLog) {
      System.getLogger(PeerClient.class.getName()).log(Level.WARNING, warning + reason);
    } else {
      // Logging frameworks shut down in hooks of their own.
      System.err.println("sorcha-peer-client: " + warning + reason);
    }
  }
}
