package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Threat A13: a banned attacker returns with a new key. The node bans its network, too.
 *
 * <p>Loopback belongs to no network. So the node hears 127.6.0.1 as 5.6.0.1, the address of a peer
 * on the Internet. No peer of the test gives a port, so the node never dials such an address.
 */
@Tag("system")
final class BannedNetworkIT {

  private static final PeerId OTHER = new PeerId("e".repeat(64));

  @TempDir Path root;

  /** Introduces itself with the ID of another peer, so many times. */
  private record Impostor(AtomicInteger violations) implements HostilePeer.Script {
    @Override
    public PeerInfo claims(PeerId self) {
      boolean lies = violations.getAndDecrement() > 0;
      return HostilePeer.info(lies ? OTHER : self, "", 0);
    }
  }

  private HostilePeer peer(PeerNode node, String from, int violations) throws Exception {
    return new HostilePeer(
        root.resolve(from),
        new Impostor(new AtomicInteger(violations)),
        List.of(node.peerAddress()),
        from);
  }

  private static Input asPublic(Input input) {
    return input instanceof Input.LinkUp(var link, var peer, var host, var direction, var at, _)
        ? new Input.LinkUp(link, peer, host.replaceFirst("^127", "5"), direction, at)
        : input;
  }

  /** In the control, the new identity comes from another network. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newIdentityIsBannedAtFirstViolation(boolean fromSameNetwork) throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode node =
          nodes.startGullible(
              nodes.settings("node").with(changes -> changes.localListeners = true),
              Gullible.who(BannedNetworkIT::asPublic));
      try (HostilePeer neighbour = peer(node, "127.6.0.9", 0);
          HostilePeer first = peer(node, "127.6.0.1", 3)) {
        await().atMost(Nodes.SOON).until(() -> nodes.read(node, "bans").contains(first.id.hex()));
        try (HostilePeer second = peer(node, fromSameNetwork ? "127.6.0.2" : "127.7.0.2", 1)) {
          await()
              .atMost(Nodes.SOON)
              .until(() -> second.ended.get() > 0 && offences(nodes, node, second) == 1);

          assertThat(nodes.read(node, "bans").contains(second.id.hex())).isEqualTo(fromSameNetwork);
        }
        assertThat(nodes.read(node, "bans")).doesNotContain(neighbour.id.hex());
        assertThat(neighbour.ended).as("links of the neighbour that ended").hasValue(0);
      }
    }
  }

  private static long offences(Nodes nodes, PeerNode node, HostilePeer peer) throws Exception {
    return nodes
        .read(node, "events?limit=1000")
        .lines()
        .flatMap(line -> List.of(line.split("\"sequence\"", -1)).stream())
        .filter(event -> event.contains("peer-offended") && event.contains(peer.id.hex()))
        .count();
  }
}
