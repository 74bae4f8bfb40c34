package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every dial and every call has an outcome in bounded time, whatever the peer does. */
@Tag("system")
final class TimeBoundsIT {

  /** Ten seconds, and a margin for a busy machine. */
  private static final Duration BOUND = Duration.ofSeconds(30);

  @TempDir Path folder;
  @AutoClose private TwoPorts ports;

  @BeforeEach
  void open() throws Exception {
    ports = new TwoPorts(folder);
  }

  /** The system accepts TCP connections to it, but no TLS handshake begins. */
  @Test
  void dialsAndCallsToASilentListenerTimeOut() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      long begin = System.nanoTime();
      ports.caller.dial(
          new Effect.Dial(
              new PeerAddress("127.0.0.1", silent.getLocalPort()),
              Optional.empty(),
              Transport.GRPC_STREAM));
      // An operator may give a bootstrap node by name.
      ports.caller.dial(
          new Effect.Dial(
              new PeerAddress("localhost", silent.getLocalPort()),
              Optional.empty(),
              Transport.GRPC_STREAM));
      ports.caller.dial(
          new Effect.Dial(
              new PeerAddress("127.0.0.1", silent.getLocalPort()),
              Optional.empty(),
              Transport.GRPC));
      ports.caller.call(
          ports.calledId,
          new PeerAddress("127.0.0.1", silent.getLocalPort()),
          Transport.GRPC,
          new Request.Ping());

      List<Failure> failures = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        failures.add(next());
      }

      assertThat(failures).extracting(Failure::kind).containsOnly(Failure.Kind.TIMED_OUT);
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(BOUND);
    }
  }

  /** RFC 6761: no resolver knows this name. An unreachable resolver does not answer at all. */
  @Test
  void dialToAnUnknownNameEndsInTime() throws Exception {
    long begin = System.nanoTime();
    ports.caller.dial(
        new Effect.Dial(
            new PeerAddress("no-such-host.invalid", 5001),
            Optional.empty(),
            Transport.GRPC_STREAM));

    assertThat(next().kind()).isIn(Failure.Kind.UNREACHABLE, Failure.Kind.TIMED_OUT);
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(BOUND);
  }

  @Test
  void dialResolvesAName() throws Exception {
    ports.caller.dial(
        new Effect.Dial(
            new PeerAddress("localhost", ports.called.port()),
            Optional.empty(),
            Transport.GRPC_STREAM));

    Input first = ports.outcomes.poll(BOUND.toSeconds(), TimeUnit.SECONDS);
    assertThat(first).isInstanceOf(Input.LinkUp.class);
  }

  @Test
  void dialToAClosedPortFailsAtOnce() throws Exception {
    PeerAddress at = ports.address();
    ports.closeCalled();
    ports.caller.dial(new Effect.Dial(at, Optional.empty(), Transport.GRPC_STREAM));

    assertThat(next().kind()).isEqualTo(Failure.Kind.NOT_LISTENING);
  }

  private Failure next() throws InterruptedException {
    Input outcome = ports.outcomes.poll(BOUND.toSeconds(), TimeUnit.SECONDS);
    return switch (outcome) {
      case Input.DialFailed(var address, var transport, var stage, var presented, var failure, _) ->
          failure;
      case Input.CallFailed(var to, var request, var failure) -> failure;
      case null, default -> throw new AssertionError("no failure within " + BOUND + ": " + outcome);
    };
  }
}
