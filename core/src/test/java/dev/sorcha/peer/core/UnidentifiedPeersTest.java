package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lists of the original services name peers freely, so only a dial finds their keys. */
final class UnidentifiedPeersTest {

  private static final Failure DOWN = new Failure(Failure.Kind.NOT_LISTENING, "");

  private final TestNode node = TestNode.alone();

  private void lists(int teller, PeerAddress... addresses) {
    node.answers(
        peer(teller),
        new Response.Peers(
            new Request.ListPeers(Frame.MAX_PEERS),
            List.of(),
            1,
            Arrays.asList(addresses),
            Map.of()));
  }

  private List<Effect.Dial> dials() {
    return only(Effect.Dial.class, node.written());
  }

  private void asked(int number) {
    node.unaryPeerUp(number);
    assertThat(only(Effect.Call.class, node.written()))
        .extracting(Effect.Call::request)
        .contains(new Request.ListPeers(Frame.MAX_PEERS));
  }

  @Test
  void identifiesPeerListedByNameThroughDial() {
    asked(1);
    lists(1, address(7));
    assertThat(dials())
        .singleElement()
        .satisfies(dial -> {
          assertThat(dial.address()).isEqualTo(address(7));
          assertThat(dial.expected()).isEmpty();
        });
    node.unaryPeerUp(7);
    assertThat(node.status().peers())
        .extracting(view -> view.info().id())
        .containsExactlyInAnyOrder(peer(1), peer(7));
  }

  @Test
  void listedAddressIsDialledOnce() {
    asked(1);
    lists(1, address(7), address(7));
    assertThat(dials()).hasSize(1);
    node.happens(new Input.DialFailed(address(7), Optional.empty(), DOWN));
    assertThat(dials()).isEmpty();
    asked(2);
    lists(2, address(7));
    assertThat(dials()).isEmpty();
  }

  @Test
  void ignoresUnrequestedListsAndPrivateAddresses() {
    asked(1);
    lists(2, address(7));
    lists(1, new PeerAddress("127.0.0.1", 5001), new PeerAddress("10.0.0.1", 5001));
    assertThat(dials()).isEmpty();
  }

  @Test
  void oneSourceFillsAtMostQuarterOfAddresses() {
    asked(1);
    lists(1, IntStream.range(1_000, 1_100).mapToObj(Samples::address).toArray(PeerAddress[]::new));
    int dialled = 0;
    for (List<Effect.Dial> some = dials(); !some.isEmpty(); some = dials()) {
      dialled += some.size();
      some.forEach(
          dial -> node.happens(new Input.DialFailed(dial.address(), Optional.empty(), DOWN)));
    }
    assertThat(dialled).isEqualTo(25);
  }
}
