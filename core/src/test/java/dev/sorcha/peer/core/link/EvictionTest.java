package dev.sorcha.peer.core.link;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A node with 64 inbound links. */
final class EvictionTest {

  private static final int PLACES = LinkConfig.DEFAULT.maxInbound();

  private final Links links =
      new Links(LinkConfig.DEFAULT, peer(9_999), LeafLinks.NONE, new SplittableRandom(1));
  private int came;

  /** A peer links, one second after the previous one. */
  private LinkOutcome comes(String host, boolean alone) {
    LinkId link = new LinkId(++came);
    Effects out = new Effects(links);
    links.onLinkUp(
        new Input.LinkUp(link, peer(came), host, Direction.INBOUND, Optional.empty()),
        info(9_999),
        START.plusSeconds(came),
        out);
    LinkOutcome outcome = links.onHello(link, alone, out);
    for (Effect.Close close : only(Effect.Close.class, out.written())) {
      assertThat(close.reason()).isEqualTo(CloseReason.FULL);
      links.onLinkDown(close.link(), START.plusSeconds(came), out);
    }
    if (outcome == LinkOutcome.FULL) {
      links.onLinkDown(link, START.plusSeconds(came), out);
    }
    return outcome;
  }

  private boolean has(int number) {
    return links.reachable().contains(peer(number));
  }

  @Test
  void isolatedPeerReplacesYoungestLinkOfConnectedPeer() {
    for (int i = 1; i <= PLACES; i++) {
      comes("10.0.0." + i, i > PLACES - 3);
    }
    assertThat(comes("10.0.1.1", true)).isEqualTo(LinkOutcome.UP);
    assertThat(has(PLACES + 1)).isTrue();
    assertThat(has(PLACES - 3)).isFalse();
    assertThat(links.reachable()).hasSize(PLACES);
  }

  @Test
  void refusesPeerWithOtherLinks() {
    for (int i = 1; i <= PLACES; i++) {
      comes("10.0.0." + i, false);
    }
    assertThat(comes("10.0.1.1", false)).isEqualTo(LinkOutcome.FULL);
  }

  @Test
  void evictsNoLinkForEquallyCrowdedGroup() {
    for (int i = 1; i <= PLACES; i++) {
      comes("10.0.0." + i, true);
    }
    assertThat(comes("10.0.1.1", true)).isEqualTo(LinkOutcome.FULL);
  }

  @Test
  void neverEvictsOlderHalf() {
    for (int i = 1; i <= PLACES; i++) {
      comes("10.0.0." + i, false);
    }
    for (int i = 0; i < 1_000; i++) {
      comes("198.51." + i % 4 + "." + i % 250, true);
    }
    for (int i = 1; i <= PLACES / 2; i++) {
      assertThat(has(i)).isTrue();
    }
  }

  @Test
  void honestPeerFindsRoomDespiteCrowdedNetworks() {
    List<String> networks = List.of("81.2", "82.3", "83.4", "84.5");
    for (int i = 0; i < 1_000; i++) {
      comes(networks.get(i % 4) + "." + i / 250 + "." + i % 250, true);
    }
    assertThat(comes("8.8.8.8", true)).isEqualTo(LinkOutcome.UP);
    int honest = came;
    for (int i = 0; i < 1_000; i++) {
      comes(networks.get(i % 4) + ".7." + i % 250, true);
    }
    assertThat(has(honest)).isTrue();
  }
}
