package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.proxy.NameLookUps;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.proxy.ProxyHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.lang.annotation.Target;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/** A tunnel through an HTTP or SOCKS proxy. */
public final class ProxyCarrier implements Carrier {

  private final WebProxy proxy;
  private final Supplier<Channel> sockets;
  private final NameLookUps names;

  /**
   * @param sockets makes unconnected sockets
   */
  public ProxyCarrier(WebProxy proxy, Supplier<Channel> sockets, NameLookUps names) {
    this.names = names;
    this.proxy = proxy;
    this.sockets = sockets;
  }

  @Override
  public String name() {
    return "proxy";
  }

  @Override
  public boolean reaches(Target target) {
    return !target.address().isWebSocket()
        && proxy.serves(target.address().host(), target.address().port());
  }

  @Override
  public int roundTrips() {
    return switch (proxy.kind()) {
      case HTTP, SOCKS4, SOCKS4A -> 2;
      // TLS 1.2 takes two more, and so do the greeting and the password of SOCKS 5.
      case HTTPS, SOCKS5, SOCKS5H -> 4;
    };
  }

  @Override
  public Future<List<Route>> routes(Target target, EventLoop loop) {
    PeerAddress address = target.address();
    Future<List<InetSocketAddress>> proxies = names.resolve(proxy.host(), proxy.port(), loop);
    Future<List<InetSocketAddress>> peers =
        proxy.looksUpNames()
            ? loop.newSucceededFuture(List.of(Connector.socketAddress(address)))
            : names.resolve(address.host(), address.port(), loop);
    Promise<List<Route>> routes = loop.newPromise();
    var _ =
        proxies.addListener(_ -> {
          if (proxies.isSuccess()) {
            Promises.then(
                peers, routes, found -> routes.trySuccess(pairs(address, proxies.getNow(), found)));
          } else {
            routes.tryFailure(ProxyErrors.unreachable(proxy, proxies.cause()));
          }
        });
    return routes;
  }

  /** Returns every pair. Both addresses change from one to the next, as either may be dead. */
  private List<Route> pairs(
      PeerAddress address, List<InetSocketAddress> proxies, List<InetSocketAddress> peers) {
    List<Route> routes = new ArrayList<>();
    for (int shift = 0; shift < peers.size(); shift++) {
      for (int i = 0; i < proxies.size(); i++) {
        routes.add(
            new Route(
                this, address, List.of(proxies.get(i), peers.get((i + shift) % peers.size()))));
      }
    }
    return routes;
  }

  @Override
  public void open(Route route, EventLoop loop, Promise<Channel> opened) {
    Channel socket = sockets.get();
    var _ = loop.register(socket);
    Promises.closeUnlessDelivered(socket, opened);
    Promise<Channel> tunnel = loop.newPromise();
    var _ =
        tunnel.addListener(_ -> {
          if (tunnel.isSuccess()) {
            opened.trySuccess(tunnel.getNow());
          } else {
            opened.tryFailure(ProxyErrors.explain(proxy, tunnel.cause()));
          }
        });
    try {
      ProxyHandler handler = proxy.install(socket.pipeline(), route.hops().getFirst());
      socket.pipeline().addLast(new SetupErrors(tunnel));
      var _ =
          socket
              .connect(route.hops().getLast())
              .addListener(connected -> {
                if (connected.isSuccess()) {
                  Promises.then(handler.connectFuture(), tunnel, tunnel::trySuccess);
                } else {
                  opened.tryFailure(ProxyErrors.unreachable(proxy, connected.cause()));
                }
              });
    } catch (SSLException unusable) {
      opened.tryFailure(unusable);
    }
  }
}
