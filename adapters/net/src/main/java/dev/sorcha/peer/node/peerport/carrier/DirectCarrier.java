package dev.sorcha.peer.node.peerport.carrier;

import dev.sorcha.peer.node.peerport.proxy.NameLookUps;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/** A TCP connection from this machine to the peer. It tries the addresses of a name in turn. */
final class DirectCarrier implements Carrier {

  private final Supplier<Channel> sockets;

  DirectCarrier(Supplier<Channel> sockets) {
    this.sockets = sockets;
  }

  @Override
  public String name() {
    return Connector.DIRECT;
  }

  @Override
  public boolean reaches(Target target) {
    return !target.address().isWebSocket();
  }

  @Override
  public void open(Target target, EventLoop loop, Promise<Channel> opened) {
    Future<List<InetSocketAddress>> found =
        NameLookUps.SYSTEM.getResolver(loop).resolveAll(Connector.socketAddress(target.address()));
    Promises.then(found, opened, addresses -> connect(addresses, loop, opened));
  }

  private void connect(List<InetSocketAddress> addresses, EventLoop loop, Promise<Channel> opened) {
    Channel socket = sockets.get();
    Promises.closeUnlessDelivered(socket, opened);
    var _ = loop.register(socket);
    var _ =
        socket
            .connect(addresses.getFirst())
            .addListener(connected -> {
              if (connected.isSuccess()) {
                opened.trySuccess(socket);
              } else if (addresses.size() > 1 && !opened.isDone()) {
                connect(addresses.subList(1, addresses.size()), loop, opened);
              } else {
                opened.tryFailure(connected.cause());
              }
            });
  }
}
