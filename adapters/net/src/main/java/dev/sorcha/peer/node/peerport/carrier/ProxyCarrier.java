package dev.sorcha.peer.node.peerport.carrier;

import dev.sorcha.peer.node.peerport.proxy.NameLookUps;
import dev.sorcha.peer.node.peerport.proxy.WebProxy;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.proxy.ProxyHandler;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/** A tunnel through an HTTP or SOCKS proxy. */
public final class ProxyCarrier implements Carrier {

  private final WebProxy proxy;
  private final Supplier<Channel> sockets;

  /**
   * @param sockets makes unconnected sockets
   */
  public ProxyCarrier(WebProxy proxy, Supplier<Channel> sockets) {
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
  public void open(Target target, EventLoop loop, Promise<Channel> opened) {
    InetSocketAddress address = Connector.socketAddress(target.address());
    if (proxy.looksUpNames()) {
      connect(address, loop, opened);
    } else {
      Promises.then(
          NameLookUps.SYSTEM.getResolver(loop).resolve(address),
          opened,
          found -> connect(found, loop, opened));
    }
  }

  private void connect(InetSocketAddress address, EventLoop loop, Promise<Channel> opened) {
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
      ProxyHandler handler = proxy.install(socket.pipeline());
      socket.pipeline().addLast(new SetupErrors(tunnel));
      Promises.then(
          socket.connect(address),
          tunnel,
          _ -> Promises.then(handler.connectFuture(), tunnel, tunnel::trySuccess));
    } catch (SSLException unusable) {
      opened.tryFailure(unusable);
    }
  }
}
