package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.NodeStatus.Connection;
import dev.sorcha.peer.core.boundary.NodeStatus.PeerView;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TransportRulesTest {

  private static final Connection LINKED = new Connection(true, false, false, false);
  private static final Connection BLOCKED = new Connection(false, false, false, false);
  private static final Connection REFUSED = new Connection(false, false, true, false);
  private static final Connection ONE_WAY = new Connection(false, false, false, true);

  private static List<Finding> findings(PeerView... peers) {
    World world = new World();
    world.peers = List.of(peers);
    return TransportRules.of(world.facts());
  }

  @Test
  void linksOverRestAreNoFinding() {
    assertThat(findings(World.peer(0, "rest", LINKED), World.peer(1, "polled", LINKED))).isEmpty();
  }

  @Test
  void peerThatOffersNoStreamsIsNotBlamedOnTheFirewall() {
    PeerView first = World.peer(0, "unary", REFUSED);

    for (var found : List.of(findings(first), findings(first, World.peer(1, "rest", REFUSED)))) {
      assertThat(found.getFirst().remedy())
          .contains("offers no streams")
          .doesNotContain("firewall");
    }
  }

  @Test
  void streamsThatFailOnTheWayAreBlamedOnTheFirewall() {
    assertThat(findings(World.peer(0, "rest", BLOCKED)).getFirst().remedy()).contains("firewall");
  }

  @Test
  void peerThatWasNeverAskedForAStreamIsNotBlamedOnTheFirewall() {
    assertThat(findings(World.peer(0, "unary", false, 0)).getFirst().remedy())
        .contains("on that peer")
        .doesNotContain("firewall");
  }

  @Test
  void oneWayCallsAreAWarningOnlyIfNoOtherPeerCarriesTransactions() {
    PeerView oneWay = World.peer(0, "unary", ONE_WAY);

    assertThat(findings(oneWay)).map(Finding::code).contains(FindingCode.PROTO_ONE_WAY);
    assertThat(findings(oneWay, World.peer(1, "unary", BLOCKED)))
        .map(Finding::code)
        .doesNotContain(FindingCode.PROTO_ONE_WAY);
  }
}
