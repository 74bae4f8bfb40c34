package dev.sorcha.peer.app.cli.command;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Gives a command a short time to finish its work after Ctrl-C or SIGTERM. */
public final class ExitDelay {

  /** Container runtimes kill a process ten seconds after SIGTERM. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final CountDownLatch ended = new CountDownLatch(1);
  private @Nullable Thread hook;

  /** Both actions run on the thread of a shutdown hook. */
  public void begin(Runnable onSignal, Runnable onTimeout) {
    hook = new Thread(() -> delay(onSignal, onTimeout), "exit-delay");
    Runtime.getRuntime().addShutdownHook(hook);
  }

  private void delay(Runnable onSignal, Runnable onTimeout) {
    onSignal.run();
    try {
      if (!ended.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        onTimeout.run();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** After a signal, this waits for the process to end, which thus keeps the signal's exit code. */
  public void end() throws InterruptedException {
    ended.countDown();
    if (hook != null) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        Thread.sleep(LIMIT);
      }
    }
  }
}
