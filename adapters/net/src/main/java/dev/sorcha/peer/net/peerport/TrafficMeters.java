package dev.sorcha.peer.net.peerport;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/**
 * The handlers that count {@link Traffic}. They are kept out of that class, because applications
 * see its public methods.
 */
public final class TrafficMeters {

  private TrafficMeters() {}

  /** Counts a sent message. gRPC reports an unknown size as -1. */
  public static void countCompression(Traffic traffic, long plainBytes, long wireBytes) {
    if (wireBytes >= 0 && plainBytes > wireBytes) {
      traffic.countSaved(plainBytes - wireBytes);
    }
  }

  /** Counts the bytes in a pipeline of HTTP/1.1, headers included. */
  public static ChannelHandler ofRest(Traffic traffic) {
    return new ChannelDuplexHandler() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
          traffic.countReceived(bytes.readableBytes());
        }
        context.fireChannelRead(message);
      }

      @Override
      public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
          traffic.countSent(bytes.readableBytes());
        }
        var _ = context.write(message, promise);
      }
    };
  }

  public static ServerStreamTracer.Factory forServer(Traffic traffic) {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new ServerStreamTracer() {
          @Override
          public void outboundWireSize(long bytes) {
            traffic.countSent(bytes);
          }

          @Override
          public void outboundMessageSent(int number, long wireBytes, long plainBytes) {
            countCompression(traffic, plainBytes, wireBytes);
          }

          @Override
          public void inboundWireSize(long bytes) {
            traffic.countReceived(bytes);
          }
        };
      }
    };
  }

  static ClientStreamTracer.Factory forClient(Traffic traffic) {
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void outboundWireSize(long bytes) {
            traffic.countSent(bytes);
          }

          @Override
          public void outboundMessageSent(int number, long wireBytes, long plainBytes) {
            countCompression(traffic, plainBytes, wireBytes);
          }

          @Override
          public void inboundWireSize(long bytes) {
            traffic.countReceived(bytes);
          }
        };
      }
    };
  }
}
