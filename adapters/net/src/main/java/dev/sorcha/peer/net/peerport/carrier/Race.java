package dev.sorcha.peer.net.peerport.carrier;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Opens one connection by the first of several ways that works, in the manner of Happy Eyeballs
 * (RFC 8305). A way starts when the one before it has failed or has used up its head start.
 * Everything runs on one event loop.
 */
final class Race<T> {

  private final List<T> ways;
  private final BiConsumer<T, Promise<Channel>> opener;
  private final Function<List<Throwable>, Throwable> summary;
  private final EventLoop loop;
  private final Promise<Channel> outcome;
  private final List<Promise<Channel>> started = new ArrayList<>();
  private boolean timedOut;

  /**
   * @param ways at least one
   * @param summary makes one error of those of the started ways, which it gets in their order
   * @param outcome receives the winner; completing it otherwise closes what has been opened
   */
  Race(
      List<T> ways,
      BiConsumer<T, Promise<Channel>> opener,
      Function<List<Throwable>, Throwable> summary,
      EventLoop loop,
      Promise<Channel> outcome) {
    this.ways = ways;
    this.opener = opener;
    this.summary = summary;
    this.loop = loop;
    this.outcome = outcome;
  }

  void start(long headStartMillis) {
    var _ = outcome.addListener(_ -> started.forEach(attempt -> attempt.cancel(false)));
    start(0, headStartMillis);
  }

  private void start(int index, long headStartMillis) {
    if (outcome.isDone() || timedOut || index != started.size() || index == ways.size()) {
      return;
    }
    Promise<Channel> attempt = loop.newPromise();
    started.add(attempt);
    Runnable next = () -> start(index + 1, headStartMillis);
    Future<?> headStart = loop.schedule(next, headStartMillis, TimeUnit.MILLISECONDS);
    var _ =
        attempt.addListener(_ -> {
          headStart.cancel(false);
          if (!attempt.isSuccess()) {
            next.run();
            failIfAllFailed();
          } else if (!outcome.trySuccess(attempt.getNow())) {
            var _ = attempt.getNow().close();
          }
        });
    try {
      opener.accept(ways.get(index), attempt);
    } catch (ChannelException noSocket) {
      attempt.tryFailure(new IOException(noSocket.getMessage(), noSocket));
    }
  }

  /** Fails the ways that are still pending, and starts no more. */
  void onTimeout() {
    timedOut = true;
    started.forEach(it -> it.tryFailure(new ConnectTimeoutException("connection timed out")));
  }

  private void failIfAllFailed() {
    boolean isLastStarted = timedOut || started.size() == ways.size();
    if (isLastStarted && !outcome.isDone() && started.stream().allMatch(it -> it.cause() != null)) {
      outcome.tryFailure(summary.apply(started.stream().map(Promise::cause).toList()));
    }
  }
}
