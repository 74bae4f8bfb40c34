package dev.sorcha.peer.net.peerport.carrier;

import io.netty.channel.Channel;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.handler.proxy.ProxyConnectException;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Opens one connection by racing carriers, and within each carrier the addresses of its names.
 * Everything runs on one event loop.
 */
final class CarrierRace {

  /** Longer than a connection takes over a satellite, so that the order usually decides. */
  private static final long HEAD_START_MILLIS = 1_500;

  /**
   * The head start of a route for each round trip that it needs. With less, the certificates of a
   * web server's many addresses would fill the slowest line.
   */
  private static final long ROUTE_HEAD_START_MILLIS = 500;

  /**
   * The route that won, and its connection.
   *
   * @param hasAlternatives whether its carrier had other routes
   */
  record Won(Route route, Channel channel, boolean hasAlternatives) {}

  private final List<Carrier> carriers;
  private final Carrier.Target target;
  private final EventLoop loop;
  private final UnaryOperator<List<Route>> choice;
  private final Consumer<Route> onLost;
  private final List<Race<Route>> routeRaces = new ArrayList<>();
  private final Map<Channel, Won> finishers = new HashMap<>();

  /**
   * @param carriers at least one
   * @param choice selects and orders the routes of a carrier
   * @param onLost receives each route that fails or is overtaken
   */
  CarrierRace(
      List<Carrier> carriers,
      Carrier.Target target,
      EventLoop loop,
      UnaryOperator<List<Route>> choice,
      Consumer<Route> onLost) {
    this.carriers = carriers;
    this.target = target;
    this.loop = loop;
    this.choice = choice;
    this.onLost = onLost;
  }

  /** Starts the race. Cancelling the result closes what has been opened. */
  Future<Won> run(long timeoutMillis) {
    Promise<Won> outcome = loop.newPromise();
    Promise<Channel> opened = loop.newPromise();
    Race<Carrier> race = new Race<>(carriers, this::lookUp, this::combinedError, loop, opened);
    Runnable onTimeout =
        () -> {
          // The routes end first, so that a silent address does not hide the error of another.
          List.copyOf(routeRaces).forEach(Race::onTimeout);
          race.onTimeout();
        };
    Future<?> timeout = loop.schedule(onTimeout, timeoutMillis, TimeUnit.MILLISECONDS);
    var _ =
        outcome.addListener(_ -> {
          timeout.cancel(false);
          opened.cancel(false);
        });
    var _ =
        opened.addListener(_ -> {
          if (!opened.isSuccess()) {
            outcome.tryFailure(opened.cause());
          } else if (!outcome.trySuccess(Objects.requireNonNull(finishers.get(opened.getNow())))) {
            var _ = opened.getNow().close();
          }
        });
    race.start(Math.min(HEAD_START_MILLIS, timeoutMillis / carriers.size()));
    return outcome;
  }

  private void lookUp(Carrier carrier, Promise<Channel> opened) {
    Promises.then(
        carrier.routes(target, loop), opened, all -> raceRoutes(choice.apply(all), opened));
  }

  private void raceRoutes(List<Route> routes, Promise<Channel> opened) {
    if (routes.isEmpty()) {
      opened.tryFailure(new UnknownHostException("the name has no other address"));
      return;
    }
    Race<Route> race =
        new Race<>(
            routes,
            (route, attempt) -> open(route, routes.size() > 1, attempt),
            errors -> Collections.min(errors, Comparator.comparingInt(CarrierRace::vagueness)),
            loop,
            opened);
    routeRaces.add(race);
    race.start(ROUTE_HEAD_START_MILLIS * routes.getFirst().carrier().roundTrips());
  }

  private void open(Route route, boolean hasAlternatives, Promise<Channel> attempt) {
    Promise<Channel> opened = loop.newPromise();
    var _ = attempt.addListener(_ -> opened.cancel(false));
    var _ =
        opened.addListener(_ -> {
          if (opened.isSuccess()) {
            Channel channel = opened.getNow();
            finishers.put(channel, new Won(route, channel, hasAlternatives));
            Promises.closeUnlessDelivered(channel, attempt);
            attempt.trySuccess(channel);
          } else {
            onLost.accept(route);
            attempt.tryFailure(opened.cause());
          }
        });
    route.carrier().open(route, loop, opened);
  }

  /**
   * Ranks the errors of a carrier's routes. A server's response, which has no cause, says most. An
   * address that the system cannot use, such as IPv6 without a route, says least.
   */
  private static int vagueness(Throwable error) {
    return switch (error) {
      case ConnectTimeoutException _ -> 2;
      case ConnectException _ -> error.getCause() == null ? 0 : 1;
      default -> 3;
    };
  }

  /**
   * Returns one error that names every carrier's. Its type says who is at fault: a refusal by the
   * peer's own host counts most, and then an error of the proxy.
   */
  private Throwable combinedError(List<Throwable> errors) {
    if (errors.size() == 1) {
      return errors.getFirst();
    }
    StringJoiner text = new StringJoiner("; ");
    boolean refused = false;
    boolean proxyFailed = false;
    for (int i = 0; i < errors.size(); i++) {
      Throwable cause = errors.get(i);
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
