package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.Transport;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow peer first reacts while a timer is turning the silent dial into a link. */
@Tag("system")
@Timeout(60)
final class LateGreetingIT {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void coreHearsOfALinkBeforeItsFirstFrameOrItsEnd(boolean peerCloses, @TempDir Path folder)
      throws Exception {
    Semaphore opening = new Semaphore(0);
    Semaphore mayOpen = new Semaphore(0);
    try (TwoPorts ports = new TwoPorts(folder)) {
      ports.beforeOutcome =
          input -> {
            if (input instanceof Input.LinkUp up && up.direction() == Direction.OUTBOUND) {
              opening.release();
              mayOpen.acquireUninterruptibly();
            }
          };
      ports.caller.dial(new Effect.Dial(ports.address(), Optional.empty(), Transport.GRPC_STREAM));
      LinkId accepted = ((Input.LinkUp) ports.outcomes.take()).link();
      opening.acquire();

      try {
        if (peerCloses) {
          ports.called.close(accepted);
          assertThat(ports.outcomes.take())
              .as("the end of the link at the called port")
              .isInstanceOf(Input.LinkDown.class);
        } else {
          ports.called.send(accepted, Dialect.OURS, new Frame.Ping(1));
        }
        assertThat(ports.outcomes.poll(2, TimeUnit.SECONDS)).isNull();
      } finally {
        mayOpen.release();
      }

      assertThat(ports.outcomes.take()).isInstanceOf(Input.LinkUp.class);
      assertThat(ports.outcomes.take())
          .isInstanceOf(peerCloses ? Input.LinkDown.class : Input.FrameArrived.class);
    }
  }
}
