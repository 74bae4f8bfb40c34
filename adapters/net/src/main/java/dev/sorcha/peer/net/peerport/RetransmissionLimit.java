package dev.sorcha.peer.net.peerport;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.util.concurrent.TimeUnit;

/**
 * Limits the pause of TCP before a retransmission to a few round trips. By default it doubles up to
 * 120 s, so a path that is back after 10 s would be found 3 to 6 s later. A fixed limit would not
 * do: on a line whose round trip exceeds it, TCP sends everything several times.
 */
final class RetransmissionLimit extends ChannelDuplexHandler {

  /** {@code TCP_RTO_MAX_MS} of Linux 6.15 and later, which Netty does not name. */
  static final ChannelOption<Integer> OPTION =
      new IntegerUnixChannelOption("TCP_RTO_MAX_MS", 6, 44);

  /** The limit until the round trip is known, and the highest one. */
  static final int MAX_MILLIS = 10_000;

  /** The lowest limit that Linux takes. */
  private static final int MIN_MILLIS = 1_000;

  /** A queue on a thin line can multiply the round trip before it is measured again. A guess. */
  private static final int ROUND_TRIPS = 8;

  /**
   * The limit on a long line, unless that is less than two round trips. If the line returns with a
   * new address, the next retransmission reveals that, and the redial takes a few seconds more.
   */
  private static final int USUAL_MAX_MILLIS = 4_000;

  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private long adjustedAt = System.nanoTime() - INTERVAL_NANOS;
  private int millis = MAX_MILLIS;

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    adjust(context);
    context.fireChannelReadComplete();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    adjust(context);
    context.flush();
  }

  static int limitMillis(long roundTripMillis) {
    long roomy = Math.min(ROUND_TRIPS * roundTripMillis, USUAL_MAX_MILLIS);
    return Math.clamp(Math.max(roomy, 2 * roundTripMillis), MIN_MILLIS, MAX_MILLIS);
  }

  private void adjust(ChannelHandlerContext context) {
    long now = System.nanoTime();
    if (now - adjustedAt < INTERVAL_NANOS
        || !(context.channel() instanceof EpollSocketChannel socket)
        || !socket.isActive()) {
      return;
    }
    adjustedAt = now;
    try {
      long roundTrip = TimeUnit.MICROSECONDS.toMillis(socket.tcpInfo().rtt());
      int wanted = limitMillis(roundTrip);
      if (wanted != millis) {
        millis = wanted;
        socket.config().setOption(OPTION, wanted);
      }
    } catch (ChannelException closed) {
      // The connection has just ended.
    }
  }
}
