package dev.sorcha.peer.app.service;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Reports the state of this process to the service manager that started it, by the protocol of
 * {@code sd_notify(3)}. Does nothing if there is none.
 */
public final class ServiceManager {

  /** The manager, if {@code NOTIFY_SOCKET} names one. */
  private final Optional<NotifySocket> socket;

  private final Optional<Duration> watchdog;

  private ServiceManager(Optional<NotifySocket> socket, Optional<Duration> watchdog) {
    this.socket = socket;
    this.watchdog = watchdog;
  }

  /**
   * Returns the manager that the environment names.
   *
   * @param environment of this process
   * @param pid ID of this process: a watchdog may be meant for another one
   */
  public static ServiceManager of(Map<String, String> environment, long pid) {
    Optional<NotifySocket> socket = NotifySocket.of(environment.getOrDefault("NOTIFY_SOCKET", ""));
    String meant = environment.getOrDefault("WATCHDOG_PID", "");
    return new ServiceManager(
        socket,
        socket.isPresent() && (meant.isEmpty() || meant.equals(Long.toString(pid)))
            ? micros(environment.getOrDefault("WATCHDOG_USEC", ""))
            : Optional.empty());
  }

  private static Optional<Duration> micros(String text) {
    try {
      long micros = Long.parseLong(text);
      return micros > 0
          ? Optional.of(Duration.ofNanos(Math.multiplyExact(micros, 1_000)))
          : Optional.empty();
    } catch (ArithmeticException | NumberFormatException none) {
      return Optional.empty();
    }
  }

  /** Whether a service manager listens. */
  public boolean isPresent() {
    return socket.isPresent();
  }

  /** Time without a sign of life after which the manager restarts this process. */
  public Optional<Duration> watchdog() {
    return watchdog;
  }

  /** The process has started, or has finished a reload. */
  public void ready(String status) {
    send("READY=1\n" + status(status));
  }

  /** The process reloads its configuration; {@link #ready} must follow. */
  public void reloading() {
    // On Linux the JVM reads CLOCK_MONOTONIC, which systemd compares with its own time.
    send("RELOADING=1\nMONOTONIC_USEC=" + System.nanoTime() / 1_000);
  }

  /** The process begins to end. */
  public void stopping() {
    send("STOPPING=1\nSTATUS=stopping");
  }

  /** The process works. */
  public void alive(String status) {
    send((watchdog.isPresent() ? "WATCHDOG=1\n" : "") + status(status));
  }

  private static String status(String text) {
    return "STATUS=" + text.replace('\n', ' ');
  }

  private void send(String message) {
    socket.ifPresent(open -> open.send(message));
  }
}
