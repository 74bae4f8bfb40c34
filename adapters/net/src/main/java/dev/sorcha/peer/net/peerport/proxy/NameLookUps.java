package dev.sorcha.peer.net.peerport.proxy;

import dev.sorcha.peer.core.model.Hosts;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Resolves names, each on its own virtual thread. The system's resolver blocks for seconds, and
 * socket threads must not wait.
 */
public final class NameLookUps {

  /** Addresses of one name to try; a DNS server can name thousands. A guess. */
  public static final int MAX_ADDRESSES = 16;

  public static final NameLookUps SYSTEM = new NameLookUps(InetAddress::getAllByName);

  /** Finds at least one address of a name. It may block. */
  @FunctionalInterface
  public interface Resolver {
    InetAddress[] addressesOf(String name) throws UnknownHostException;
  }

  private final Resolver resolver;

  public NameLookUps(Resolver resolver) {
    this.resolver = resolver;
  }

  /** Returns the addresses of a host. IPv4 and IPv6 alternate, because either may be broken. */
  public Future<List<InetSocketAddress>> resolve(String host, int port, EventExecutor executor) {
    Promise<List<InetSocketAddress>> found = executor.newPromise();
    if (Hosts.isIpLiteral(host)) {
      return found.setSuccess(List.of(new InetSocketAddress(InetAddress.ofLiteral(host), port)));
    }
    Thread.ofVirtual()
        .name("look-up " + host)
        .start(() -> {
          try {
            found.trySuccess(alternating(resolver.addressesOf(host), port));
          } catch (UnknownHostException unknown) {
            found.tryFailure(
                new UnknownHostException("Unable to resolve host " + unknown.getMessage()));
          }
        });
    return found;
  }

  private static List<InetSocketAddress> alternating(InetAddress[] addresses, int port) {
    Deque<InetAddress> four = new ArrayDeque<>();
    Deque<InetAddress> six = new ArrayDeque<>();
    Arrays.stream(addresses)
        .distinct()
        .forEach(it -> (it instanceof Inet4Address ? four : six).add(it));
    int count = Math.min(MAX_ADDRESSES, four.size() + six.size());
    List<InetSocketAddress> ordered = new ArrayList<>();
    for (boolean isFour = addresses[0] instanceof Inet4Address;
        ordered.size() < count;
        isFour = !isFour) {
      InetAddress next = (isFour ? four : six).poll();
      if (next != null) {
        ordered.add(new InetSocketAddress(next, port));
      }
    }
    return ordered;
  }
}
