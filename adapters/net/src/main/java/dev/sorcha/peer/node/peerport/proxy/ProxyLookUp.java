package dev.sorcha.peer.node.peerport.proxy;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.proxy.ProxyConnectException;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Resolves the proxy's name before connecting to it; every failure names the proxy. */
final class ProxyLookUp extends ChannelOutboundHandlerAdapter {

  @Override
  public void connect(
      ChannelHandlerContext context,
      SocketAddress proxy,
      SocketAddress local,
      ChannelPromise promise) {
    Future<InetSocketAddress> found =
        NameLookUps.SYSTEM.getResolver(context.executor()).resolve(proxy);
    var _ =
        found.addListener(looked -> {
          if (looked.isSuccess()) {
            connect(context, found.getNow(), local, promise);
          } else {
            fail(proxy, looked.cause(), promise);
          }
        });
  }

  private static void connect(
      ChannelHandlerContext context,
      InetSocketAddress proxy,
      SocketAddress local,
      ChannelPromise promise) {
    var _ =
        context
            .connect(proxy, local)
            .addListener(connected -> {
              if (connected.isSuccess()) {
                promise.trySuccess();
              } else {
                fail(proxy, connected.cause(), promise);
              }
            });
  }

  private static void fail(SocketAddress proxy, Throwable why, ChannelPromise promise) {
    promise.tryFailure(new ProxyConnectException("proxy " + proxy + ": " + why.getMessage(), why));
  }
}
