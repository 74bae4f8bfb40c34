package dev.sorcha.peer.node.peerport.carrier;

import io.netty.channel.Channel;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.handler.proxy.ProxyConnectException;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/**
 * Opens one connection by the first of several carriers that works, in the manner of Happy Eyeballs
 * (RFC 8305). A carrier starts when the one before it has failed or has used up its head start.
 * Everything runs on one event loop.
 */
final class CarrierRace {

  /** Longer than a connection takes over a satellite, so that the order usually decides. */
  private static final long HEAD_START_MILLIS = 1_500;

  /** The carrier that won, and its connection. */
  record Won(Carrier carrier, Channel channel) {}

  private final List<Carrier> carriers;
  private final Carrier.Target target;
  private final EventLoop loop;
  private final List<Promise<Channel>> started = new ArrayList<>();
  private final Promise<Won> outcome;
  private boolean timedOut;

  private CarrierRace(List<Carrier> carriers, Carrier.Target target, EventLoop loop) {
    this.carriers = carriers;
    this.target = target;
    this.loop = loop;
    this.outcome = loop.newPromise();
  }

  /** Starts a race of at least one carrier. Cancelling the result closes what has been opened. */
  static Future<Won> run(
      List<Carrier> carriers, Carrier.Target target, EventLoop loop, long timeoutMillis) {
    CarrierRace race = new CarrierRace(carriers, target, loop);
    Future<?> timeout = loop.schedule(race::onTimeout, timeoutMillis, TimeUnit.MILLISECONDS);
    var _ =
        race.outcome.addListener(_ -> {
          timeout.cancel(false);
          race.started.forEach(attempt -> attempt.cancel(false));
        });
    race.start(0, Math.min(HEAD_START_MILLIS, timeoutMillis / carriers.size()));
    return race.outcome;
  }

  private void start(int index, long headStartMillis) {
    if (outcome.isDone() || timedOut || index != started.size() || index == carriers.size()) {
      return;
    }
    Carrier carrier = carriers.get(index);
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
          } else if (!outcome.trySuccess(new Won(carrier, attempt.getNow()))) {
            var _ = attempt.getNow().close();
          }
        });
    carrier.open(target, loop, attempt);
  }

  private void onTimeout() {
    timedOut = true;
    started.forEach(it -> it.tryFailure(new ConnectTimeoutException("connection timed out")));
  }

  private void failIfAllFailed() {
    if (!outcome.isDone() && started.stream().allMatch(it -> it.cause() != null)) {
      outcome.tryFailure(started.size() == 1 ? started.getFirst().cause() : combinedError());
    }
  }

  /**
   * Returns one error that names every carrier's. Its type says who is at fault: a refusal by the
   * peer's own host counts most, and then an error of the proxy.
   */
  private Throwable combinedError() {
    StringJoiner text = new StringJoiner("; ");
    boolean refused = false;
    boolean proxyFailed = false;
    for (int i = 0; i < started.size(); i++) {
      Throwable cause = started.get(i).cause();
      text.add(carriers.get(i).name() + ": " + cause.getMessage());
      if (cause instanceof ProxyConnectException) {
        proxyFailed = true;
      } else if (cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException)) {
        refused = true;
      }
    }
    if (refused) {
      return new ConnectException(text.toString());
    }
    return proxyFailed
        ? new ProxyConnectException(text.toString())
        : new ConnectTimeoutException(text.toString());
  }
}
