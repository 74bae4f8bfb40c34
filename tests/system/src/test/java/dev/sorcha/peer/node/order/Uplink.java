package dev.sorcha.peer.node.order;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.Wire;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The only route out of a site. Without one, all its dials fail. */
final class Uplink implements Wire {
  private final Set<ChannelHandlerContext> connections = ConcurrentHashMap.newKeySet();
  private volatile Map<Integer, PeerAddress> routes = Map.of();

  /** Lets dials reach the hub, at its own address or that of a proxy. */
  void connect(PeerAddress hub, PeerAddress through) {
    routes = Map.of(hub.port(), through);
  }

  /** Lets dials reach these hubs at their own addresses. */
  void connect(List<PeerAddress> hubs) {
    routes = hubs.stream().collect(Collectors.toMap(PeerAddress::port, hub -> hub));
  }

  void cut() {
    routes = Map.of();
    for (ChannelHandlerContext connection : connections) {
      var _ = connection.close();
    }
  }

  @Override
  public void dialled(ChannelPipeline pipeline) {
    pipeline.addFirst(
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void connect(
              ChannelHandlerContext ctx,
              SocketAddress remote,
              @Nullable SocketAddress local,
              ChannelPromise promise) {
            connections.add(ctx);
            var _ = ctx.channel().closeFuture().addListener(_ -> connections.remove(ctx));
            PeerAddress next = routes.get(((InetSocketAddress) remote).getPort());
            var _ =
                next == null
                    ? promise.setFailure(new ConnectException("no route"))
                    : ctx.connect(new InetSocketAddress(next.host(), next.port()), local, promise);
          }
        });
  }
}
