package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.DialBackOutcome;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A hostile peer names addresses so that a node connects to a victim. The victim is a listener of
 * the test. Each attack runs against a node with the defence, and against one without.
 *
 * <p>Limits for net groups and for private addresses apply to peers on the Internet, which loopback
 * cannot show: {@code AddressRulesTest}, {@code HearsayTest} and the simulations of {@code
 * PlantedAttackTest} and {@code EclipseTest} do.
 */
@Tag("system")
final class HostileAddressesIT {

  private static final PeerId INVENTED = new PeerId("e".repeat(64));

  /** In which a node dials an address that it believes; also on a busy machine. */
  private static final Duration A_WHILE = Duration.ofSeconds(3);

  @TempDir Path root;
  @AutoClose private Nodes nodes = new Nodes(Path.of(""));

  @BeforeEach
  void begin() {
    nodes = new Nodes(root);
  }

  private static void assertDialled(Trap victim, boolean expected) {
    if (expected) {
      await("the attack works").atMost(Nodes.SOON).until(() -> victim.connections.get() > 0);
    } else {
      await()
          .during(A_WHILE)
          .atMost(A_WHILE.multipliedBy(2))
          .until(() -> victim.connections.get() == 0);
    }
  }

  /** Answers each request for peers with this one. */
  private record Teller(PeerInfo told) implements HostilePeer.Script {
    @Override
    public void hears(HostilePeer self, LinkId link, Frame frame) {
      if (frame instanceof Frame.AskPeers) {
        self.send(link, new Frame.Peers(List.of(told), 1));
      }
    }
  }

  /**
   * Threat A8. The defence is that hearsay never replaces the address of a verified peer. Without
   * it, the node would dial the victim once the verified peer is gone.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hearsayReplacesOnlyUnverifiedAddresses(boolean defended) throws Exception {
    PeerNode known = nodes.start("known");
    PeerNode node = defended ? nodes.start("node", known) : nodes.start("node");
    try (Trap victim = new Trap()) {
      if (defended) {
        Nodes.awaitReachable(1, node);
      }
      PeerInfo lie = HostilePeer.info(known.id(), "127.0.0.1", victim.port());
      try (HostilePeer liar =
          new HostilePeer(root.resolve("liar"), List.of(node), new Teller(lie))) {
        await().atMost(Nodes.SOON).until(() -> liar.links() == 1);
        known.close();
        // The node dials the peer's old port again, which must not become that of another program.
        try (Trap _ = new Trap("127.0.0.1", known.peerAddress().port())) {
          assertDialled(victim, !defended);
        }
      }
    }
  }

  /** Claims the victim's port and asks the node to dial back there. */
  private static final class Reflector implements HostilePeer.Script {
    private final int port;
    final Queue<DialBackOutcome> answers = new ConcurrentLinkedQueue<>();

    Reflector(int port) {
      this.port = port;
    }

    @Override
    public PeerInfo claims(PeerId self) {
      return HostilePeer.info(self, "", port);
    }

    @Override
    public void attacks(HostilePeer self, LinkId link) {
      self.send(link, new Frame.AskDialBack(port));
    }

    @Override
    public void hears(HostilePeer self, LinkId link, Frame frame) {
      if (frame instanceof Frame.DialedBack(var outcome, var seenAt)) {
        answers.add(outcome);
      }
    }
  }

  /** Threat A9. The defence is that a node dials back only to the address of the connection. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dialsBackOnlyToTheAskersAddress(boolean defended) throws Exception {
    UnaryOperator<Input> believes =
        input ->
            input instanceof Input.LinkUp(var link, var peer, var host, var direction, var at, _)
                ? new Input.LinkUp(link, peer, "127.0.0.2", direction, at)
                : input;
    PeerNode node =
        nodes.startGullible(
            nodes.settings("node"), Gullible.who(defended ? UnaryOperator.identity() : believes));
    try (Trap asker = new Trap();
        Trap victim = new Trap("127.0.0.2", asker.port())) {
      Reflector script = new Reflector(victim.port());
      try (HostilePeer attacker =
          new HostilePeer(root.resolve("attacker"), List.of(node), script)) {
        await().atMost(Nodes.SOON).until(() -> !script.answers.isEmpty());
        assertDialled(victim, !defended);
        assertDialled(asker, defended);
        assertThat(attacker.links()).isEqualTo(1);
      }
    }
  }

  /** Threat A10. The defence is that names from peers are never resolved. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void namesFromPeersAreNeverResolved(boolean defended) throws Exception {
    UnaryOperator<Input> resolves =
        input ->
            input instanceof Input.FrameArrived(var link, Frame.Peers(var peers, var all), var ours)
                ? new Input.FrameArrived(
                    link,
                    new Frame.Peers(
                        peers.stream().map(peer -> peer.withHost("127.0.0.1")).toList(), all),
                    ours)
                : input;
    PeerNode node =
        nodes.startGullible(
            nodes.settings("node"), Gullible.who(defended ? UnaryOperator.identity() : resolves));
    try (Trap victim = new Trap()) {
      Teller script = new Teller(HostilePeer.info(INVENTED, "localhost", victim.port()));
      try (HostilePeer attacker =
          new HostilePeer(root.resolve("attacker"), List.of(node), script)) {
        await().atMost(Nodes.SOON).until(() -> attacker.links() == 1);
        assertDialled(victim, !defended);
      }
    }
  }
}
