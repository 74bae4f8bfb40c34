package dev.sorcha.peer.node.peerport.proxy;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Resolves names by the system, each on its own virtual thread. The system's resolver blocks for
 * seconds, and socket threads must not wait.
 */
public final class NameLookUps extends AddressResolverGroup<InetSocketAddress> {

  /** Addresses of one name to try; a DNS server can name thousands. A guess. */
  private static final int MAX_ADDRESSES = 16;

  public static final NameLookUps SYSTEM = new NameLookUps();

  private NameLookUps() {}

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
    return new InetNameResolver(executor) {
      @Override
      protected void doResolve(String name, Promise<InetAddress> promise) {
        lookUp(name, () -> InetAddress.getByName(name), promise);
      }

      @Override
      protected void doResolveAll(String name, Promise<List<InetAddress>> promise) {
        lookUp(
            name,
            () -> Arrays.stream(InetAddress.getAllByName(name)).limit(MAX_ADDRESSES).toList(),
            promise);
      }
    }.asAddressResolver();
  }

  /** Looks a name up on another thread, and completes the promise. */
  static <T> void lookUp(String name, Callable<T> look, Promise<T> promise) {
    Thread.ofVirtual()
        .name("look-up " + name)
        .start(() -> {
          try {
            promise.trySuccess(look.call());
          } catch (UnknownHostException unknown) {
            promise.tryFailure(unknown);
          } catch (Exception refused) {
            promise.tryFailure(refused);
          }
        });
  }
}
