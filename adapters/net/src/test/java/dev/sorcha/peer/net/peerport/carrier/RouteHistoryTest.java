package dev.sorcha.peer.net.peerport.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.proxy.NameLookUps;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The order in which dials try the addresses of a name. */
final class RouteHistoryTest {

  private static final Optional<PeerId> HUB = Optional.of(new PeerId("1".repeat(64)));

  private final Carrier carrier = new DirectCarrier(EmbeddedChannel::new, NameLookUps.SYSTEM);
  private final Route first = route("192.0.2.1");
  private final Route second = route("192.0.2.2");
  private final Route third = route("192.0.2.3");
  private final List<Route> all = List.of(first, second, third);
  private final RouteHistory history = new RouteHistory();

  private Route route(String ip) {
    return new Route(
        carrier,
        new PeerAddress("hub.test", 443),
        List.of(new InetSocketAddress(InetAddress.ofLiteral(ip), 443)));
  }

  @Test
  void routeToTheWantedPeerComesFirstUntilItFails() {
    assertThat(history.ordered(all, HUB)).isEqualTo(all);

    history.onUsed(first, Optional.empty());
    history.onUsed(third, HUB);
    assertThat(history.ordered(all, HUB)).containsExactly(third, second, first);

    history.onUsed(third, Optional.empty());
    assertThat(history.ordered(all, HUB)).containsExactly(second, first, third);
  }

  /** The name of a cluster also leads to the dialling node itself. */
  @Test
  void routesTakeTurnsIfAnyPeerMayAnswer() {
    history.onUsed(second, Optional.empty());
    history.onUsed(first, HUB);

    assertThat(history.ordered(all, Optional.empty())).containsExactly(third, second, first);
  }
}
