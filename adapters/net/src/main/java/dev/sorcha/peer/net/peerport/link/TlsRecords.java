package dev.sorcha.peer.net.peerport.link;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.lang.ref.WeakReference;
import java.util.function.IntConsumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Lets a link set the size of its TLS records. A full record takes two seconds at 64 kbit/s, and is
 * unreadable until its end. gRPC shows a call only the TLS session, so the handler is noted there.
 */
public final class TlsRecords extends ChannelInboundHandlerAdapter {

  private static final String HANDLER = "dev.sorcha.peer.tls-handler";

  private TlsRecords() {}

  /** Prepares a connection before its handshake. */
  public static void install(ChannelPipeline pipeline) {
    pipeline.addFirst(new TlsRecords());
  }

  /** Returns the setter for the most bytes in a record. Any thread may call it. */
  static IntConsumer limitOf(@Nullable SSLSession session) {
    return session != null
            && session.getValue(HANDLER) instanceof WeakReference<?> noted
            && noted.get() instanceof SslHandler tls
        ? tls::setWrapDataSize
        : _ -> {};
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    SslHandler tls = context.pipeline().get(SslHandler.class);
    if (tls != null) {
      var _ = tls.handshakeFuture().addListener(_ -> note(tls));
      context.pipeline().remove(this);
    }
    context.fireChannelRead(message);
  }

  private static void note(SslHandler tls) {
    if (tls.handshakeFuture().isSuccess()) {
      // A cached session outlives its connection.
      tls.engine().getSession().putValue(HANDLER, new WeakReference<>(tls));
    }
  }
}
