package dev.sorcha.peer.net.faults;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The TCP handshake of a {@link Cable}. It takes a round trip. A dead node refuses it, and during
 * an outage it is repeated until the connect timeout. It runs on the connection's event loop.
 */
final class CableHandshake {

  /** The pause between attempts where TCP's backoff does not apply. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final FaultInjector faults;
  private final int from;
  private final int to;
  private final RandomGenerator random;
  private final ChannelHandlerContext context;
  private final ChannelPromise promise;
  private final long deadline;
  private int retransmissions;

  CableHandshake(
      FaultInjector faults,
      int from,
      int to,
      RandomGenerator random,
      ChannelHandlerContext context,
      ChannelPromise promise) {
    this.faults = faults;
    this.from = from;
    this.to = to;
    this.random = random;
    this.context = context;
    this.promise = promise;
    this.deadline =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(context.channel().config().getConnectTimeoutMillis());
  }

  /** Runs {@code connect} once the handshake has succeeded, or else fails the promise. */
  void attempt(Runnable connect) {
    if (!context.channel().isOpen() || promise.isDone()) {
      return;
    }
    if (faults.isDead(from) || faults.isDead(to)) {
      promise.tryFailure(new ConnectException("Connection refused: the node was killed"));
    } else if (!faults.admitDial(from)) {
      after(POLL_NANOS, () -> attempt(connect));
    } else if (faults.passes(from, to) && !faults.tcp().isLost(random)) {
      after(faults.tcp().roundTripNanos(), connect);
    } else {
      long pause = faults.isRealistic() ? TcpModel.synTimeoutNanos(retransmissions++) : POLL_NANOS;
      long left = deadline - System.nanoTime();
      if (pause < left) {
        after(pause, () -> attempt(connect));
      } else {
        after(left, this::timeOut);
      }
    }
  }

  private void timeOut() {
    promise.tryFailure(new ConnectTimeoutException("connection timed out: the nodes are apart"));
  }

  private void after(long nanos, Runnable task) {
    if (nanos <= 0) {
      task.run();
    } else {
      var _ = context.executor().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }
  }
}
