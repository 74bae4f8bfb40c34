package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.net.tls.PeerTls;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;

/** Opens gRPC channels whose connections are tunnels. */
public final class TunnelDials {

  /** The deadline of a call in a tunnel, whose handshake crosses two lines. */
  public static final long DEADLINE_SECONDS = 30;

  private TunnelDials() {}

  /**
   * Opens a channel, which opens a tunnel at its first call. It sends no pings, because the links
   * below it have their own.
   *
   * @param tls accepts only the key of the target, so that a relay cannot take its place
   */
  public static ManagedChannel open(
      TunnelEnd.Opener opener, PeerTls.Dial tls, int maxMessageBytes, EventLoopGroup threads) {
    return NettyChannelBuilder.forAddress(TunnelChannel.ADDRESS)
        .eventLoopGroup(threads)
        .channelFactory(() -> new TunnelChannel(opener))
        .sslContext(tls.context())
        .overrideAuthority("sorcha-peer")
        .directExecutor()
        .disableRetry()
        .proxyDetector(_ -> null)
        .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
        .maxInboundMessageSize(maxMessageBytes)
        .build();
  }
}
