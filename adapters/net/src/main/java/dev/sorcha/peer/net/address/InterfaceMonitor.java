package dev.sorcha.peer.net.address;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Detects changes of this machine's addresses, because another network may allow connections that
 * the last one blocked. Polls every {@link #POLL_INTERVAL}: the JDK offers no notification.
 */
public final class InterfaceMonitor implements AutoCloseable {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

  private final Supplier<Set<String>> addresses;
  private final Runnable changed;
  private final Thread thread;
  private Set<String> last;

  /**
   * @param changed called when the addresses differ from the last poll
   */
  InterfaceMonitor(Supplier<Set<String>> addresses, Runnable changed) {
    this.addresses = addresses;
    this.changed = changed;
    this.last = addresses.get();
    this.thread = Thread.ofPlatform().daemon().name("network-watch").unstarted(this::watch);
  }

  public static InterfaceMonitor start(Runnable changed) {
    InterfaceMonitor watch = new InterfaceMonitor(InterfaceMonitor::ownAddresses, changed);
    watch.thread.start();
    return watch;
  }

  private void watch() {
    try {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        poll();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Polls once. Ignores a moment without any address, because no network is reachable then. */
  public void poll() {
    Set<String> now = addresses.get();
    if (!now.isEmpty() && !now.equals(last)) {
      last = now;
      changed.run();
    }
  }

  private static Set<String> ownAddresses() {
    Set<String> found = new TreeSet<>();
    try {
      NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
          .forEach(address -> found.add(address.getHostAddress()));
    } catch (SocketException unreadable) {
      // Treated as no address; the next poll tries again.
      found.clear();
    }
    return found;
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
