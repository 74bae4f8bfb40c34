package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.proxy.NameLookUps;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.lang.annotation.Target;
import java.util.List;
import java.util.function.Supplier;

/** A TCP connection from this machine to the peer. */
final class DirectCarrier implements Carrier {

  private final Supplier<Channel> sockets;
  private final NameLookUps names;

  DirectCarrier(Supplier<Channel> sockets, NameLookUps names) {
    this.names = names;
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
  public int roundTrips() {
    return 1;
  }

  @Override
  public Future<List<Route>> routes(Target target, EventLoop loop) {
    PeerAddress address = target.address();
    return Promises.mapEach(
        names.resolve(address.host(), address.port(), loop),
        loop,
        found -> new Route(this, address, List.of(found)));
  }

  @Override
  public void open(Route route, EventLoop loop, Promise<Channel> opened) {
    Channel socket = sockets.get();
    var _ = loop.register(socket);
    Promises.closeUnlessDelivered(socket, opened);
    Promises.then(socket.connect(route.hops().getFirst()), opened, _ -> opened.trySuccess(socket));
  }
}
