package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.proxy.NoProxy;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import dev.sorcha.peer.net.peerport.wiring.PortOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Builds the options of peer ports in tests. */
public final class TestOptions {

  private TestOptions() {}

  /** Returns options that serve and compress everything, without a proxy. */
  public static PortOptions forBodies(int maxTransactionBytes) {
    return of(maxTransactionBytes, Set.of(Transport.values()), true, Optional.empty());
  }

  /** Returns options with the longest connect timeout and a plain wire. */
  public static PortOptions of(
      int maxTransactionBytes, Set<Transport> served, boolean compress, Optional<WebProxy> proxy) {
    Duration timeout = Duration.ofMillis(PortLimits.CONNECT_MILLIS);
    return new PortOptions(
        maxTransactionBytes,
        served,
        compress,
        proxy,
        FrontEnds.NONE,
        timeout,
        CallTimeouts.DEFAULT,
        Wire.PLAIN,
        false,
        false);
  }

  /** Returns an HTTP proxy on loopback without credentials, for every target. */
  public static WebProxy proxyAt(int port) {
    return new WebProxy(WebProxy.Kind.HTTP, "127.0.0.1", port, "", "", NoProxy.NONE);
  }
}
