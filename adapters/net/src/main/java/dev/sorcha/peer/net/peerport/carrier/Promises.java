package dev.sorcha.peer.net.peerport.carrier;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Chains the steps that open a channel. */
final class Promises {

  private Promises() {}

  /** Continues after a step, unless it fails or nobody waits for the outcome any more. */
  static <T> void then(Future<T> step, Promise<?> outcome, Consumer<T> next) {
    var _ =
        step.addListener(_ -> {
          if (!step.isSuccess()) {
            outcome.tryFailure(step.cause());
          } else if (!outcome.isDone()) {
            next.accept(step.getNow());
          }
        });
  }

  /** Converts each element of a step's result. */
  static <T, R> Future<List<R>> mapEach(
      Future<List<T>> step, EventLoop loop, Function<T, R> convert) {
    Promise<List<R>> converted = loop.newPromise();
    then(step, converted, all -> converted.trySuccess(all.stream().map(convert).toList()));
    return converted;
  }

  /** Closes the channel if the promise fails or is cancelled. */
  static void closeUnlessDelivered(Channel channel, Promise<Channel> opened) {
    var _ =
        opened.addListener(_ -> {
          if (!opened.isSuccess()) {
            var _ = channel.close();
          }
        });
  }
}
