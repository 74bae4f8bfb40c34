package dev.sorcha.peer.net.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.limits.PortLimits;
import dev.sorcha.peer.net.peerport.wiring.LimitedPort;
import dev.sorcha.peer.net.peerport.wiring.PeerPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Peers that begin messages and never end them (threat A6), or request bodies and never read them
 * (threat A7). Each is repeated on a port without a limit for the memory that they occupy.
 */
@Tag("system")
final class SlowPeersIT {

  private static final int MESSAGES = 8;
  private static final long LIMIT = 4 << 20;
  private static final PortLimits LIMITED = PortLimits.forBodies(1 << 20).withHeldBytes(LIMIT);
  private static final PortLimits UNLIMITED = LIMITED.withHeldBytes(1L << 40);
  private static final Transaction BODY = Transaction.owning(new byte[1_000_000]);

  @TempDir Path root;

  private static Optional<Response> served(Input input) {
    return input instanceof Input.Received(var _, Request.Get get, var _)
        ? Optional.of(new Response.Found(get, BODY))
        : Optional.empty();
  }

  /** Attacks both ports. Only the limited one ends the connection. */
  private void attack(Consumer<SlowPeer> attack) throws Exception {
    try (PeerPort open = LimitedPort.open(root.resolve("open"), UNLIMITED, SlowPeersIT::served);
        PeerPort limited = LimitedPort.open(root.resolve("limited"), LIMITED, SlowPeersIT::served);
        SlowPeer control = new SlowPeer(root.resolve("attacker"), LimitedPort.at(open));
        SlowPeer attacker = new SlowPeer(root.resolve("attacker"), LimitedPort.at(limited))) {
      attack.accept(control);
      await().atMost(Duration.ofSeconds(20)).until(() -> held(open) > 7_000_000);

      attack.accept(attacker);

      assertThat(attacker.isClosedWithin(Duration.ofSeconds(20))).isTrue();
      await().atMost(Duration.ofSeconds(5)).until(() -> held(limited) == 0);
      assertThat(control.isClosedWithin(Duration.ZERO)).as("control").isFalse();
    }
  }

  private static long held(PeerPort port) {
    return port.resources().stream()
        .filter(one -> one.name().equals("peer_port_message_bytes"))
        .findFirst()
        .orElseThrow()
        .used()
        .getAsLong();
  }

  @Test
  void incompleteMessagesEndTheConnection() throws Exception {
    attack(peer -> peer.begin(MESSAGES));
  }

  @Test
  void unreadAnswersEndTheConnection() throws Exception {
    attack(peer -> peer.request(BODY.id(), MESSAGES));
  }
}
