package dev.sorcha.peer.app.cli.run;

import dev.sorcha.peer.app.cli.terminal.Console;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.service.ServiceManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Closes a node when the process is asked to end, also during the start.
 *
 * <p>A shutdown hook closes the node on every signal. SIGTERM is the ordinary way to stop a
 * service, so the exit code is 0; the JVM's own 143 counts as a failure for systemd and others.
 * SIGINT keeps the JVM's 130.
 */
final class ShutdownHook {

  /** Longest time for an orderly end. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Console console;
  private final ServiceManager service;
  private final CompletableFuture<Runnable> close = new CompletableFuture<>();
  private final CountDownLatch underWay = new CountDownLatch(1);

  private ShutdownHook(Console console, ServiceManager service) {
    this.console = console;
    this.service = service;
  }

  /**
   * Installs the hook. The end of the process then waits for {@link #started} or {@link #failed}.
   *
   * @param console closed last, so that buffered output is written
   * @param service told first
   */
  static ShutdownHook install(Console console, ServiceManager service) {
    ShutdownHook shutdown = new ShutdownHook(console, service);
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown::run, "shutdown"));
    Signals.on("TERM", () -> System.exit(ExitCode.OK));
    return shutdown;
  }

  /** The node has started; the end of the process closes it first. */
  void started(Runnable closeNode) {
    close.complete(closeNode);
  }

  /** The start failed, and nothing is left to close. */
  void failed() {
    close.complete(() -> {});
  }

  /** Whether the process is ending. */
  boolean isUnderWay() {
    return underWay.getCount() == 0;
  }

  /** Waits for this time, and returns true at once if the process begins to end. */
  boolean beginsWithin(Duration time) throws InterruptedException {
    return underWay.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void run() {
    underWay.countDown();
    service.stopping();
    Thread closing =
        Thread.ofPlatform().daemon().name("shutdown-close").start(() -> close.join().run());
    try {
      if (!closing.join(TIMEOUT)) {
        boolean starting = !close.isDone();
        console.say(
            "the node did not %s in %d s; ending the process"
                .formatted(starting ? "finish its start" : "stop", TIMEOUT.toSeconds()));
        closeConsole();
        // A node that has not finished its start has accepted nothing.
        Runtime.getRuntime().halt(starting ? ExitCode.OK : ExitCode.FAILED);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    closeConsole();
  }

  private void closeConsole() {
    console.out().close();
    console.err().close();
  }
}
