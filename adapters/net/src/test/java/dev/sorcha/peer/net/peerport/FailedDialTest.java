package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The core decides about a pinned key by whether several machines share the name. */
final class FailedDialTest {

  private final BlockingQueue<Input> reported = new LinkedBlockingQueue<>();

  private final CoreInbox inbox =
      new CoreInbox() {
        @Override
        public void put(Input input) {
          reported.add(input);
        }

        @Override
        public void put(Input input, Runnable stepped) {
          reported.add(input);
        }

        @Override
        public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
          return new CompletableFuture<>();
        }
      };

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unexpectedKeyIsReportedWithWhetherTheNameIsShared(boolean shared) throws Exception {
    Input.DialFailed failed =
        new Input.DialFailed(
            new PeerAddress("peers.example", 5001),
            Optional.of(new PeerId("b".repeat(64))),
            new Failure(Failure.Kind.IDENTITY, "another key answered"));

    FailedDial.report(inbox, failed, host -> shared);

    assertThat(reported.poll(30, TimeUnit.SECONDS))
        .isInstanceOfSatisfying(
            Input.DialFailed.class, told -> assertThat(told.shared()).isEqualTo(shared));
  }
}
