package dev.sorcha.peer.net.peerport.carrier;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Promise;
import java.io.IOException;

/** Ends the pipeline of a channel that is still being opened, and reports why that fails. */
final class SetupErrors extends ChannelInboundHandlerAdapter {

  private final Promise<Channel> opened;

  SetupErrors(Promise<Channel> opened) {
    this.opened = opened;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (opened.isSuccess()) {
      context.fireExceptionCaught(cause);
    } else {
      opened.tryFailure(cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    opened.tryFailure(new IOException("closed by the other end"));
    context.fireChannelInactive();
  }
}
