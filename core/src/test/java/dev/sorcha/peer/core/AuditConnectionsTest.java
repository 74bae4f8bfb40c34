package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class AuditConnectionsTest {

  private static final int NEIGHBOURS = LinkConfig.DEFAULT.outbound();

  private final TestNode node = TestNode.alone();

  /** The node has all its dialled links and knows this many other peers. */
  private void knows(int others) {
    for (int i = 1; i <= NEIGHBOURS; i++) {
      node.passes(Duration.ofSeconds(1));
      node.dialledUp(i);
    }
    List<PeerInfo> told = new ArrayList<>();
    for (int i = 0; i < others; i++) {
      told.add(info(1_000 + i));
    }
    node.sends(peer(1), new Frame.Peers(told, others));
    node.passes(Duration.ofMinutes(1));
    node.written();
  }

  /** The number of the peer that the node dials for an audit connection. */
  private Optional<Integer> audits() {
    node.fired(new Timer.VisitDue());
    return only(Effect.Dial.class, node.written()).stream().map(dial -> number(dial)).findFirst();
  }

  private static int number(Effect.Dial dial) {
    int number = 1_000;
    while (!address(number).equals(dial.address())) {
      number++;
    }
    return number;
  }

  /** The peers whose links the node closes at the end of the visit. */
  private List<PeerId> leaves(PeerId... candidates) {
    node.passes(Duration.ofSeconds(5));
    node.fired(new Timer.VisitDue());
    List<Effect.Close> closed = only(Effect.Close.class, node.written());
    return List.of(candidates).stream()
        .filter(peer -> closed.stream().anyMatch(close -> close.link().equals(node.linkOf(peer))))
        .toList();
  }

  private String pathTo(int number) {
    return node.status().peers().stream()
        .filter(view -> view.info().id().equals(peer(number)))
        .findFirst()
        .orElseThrow()
        .path();
  }

  @Test
  void visitsUnlinkedPeerAndLeaves() {
    knows(90);
    int visited = audits().orElseThrow();
    node.dialledUp(visited);
    assertThat(leaves(peer(visited), peer(NEIGHBOURS))).containsExactly(peer(visited));
  }

  @Test
  void peerWithWithheldTransactionsReplacesYoungestLink() {
    knows(90);
    int visited = audits().orElseThrow();
    node.dialledUp(visited);
    Transaction withheld = tx("withheld");
    node.announces(peer(visited), withheld);
    node.written();
    node.serves(peer(visited), withheld);
    assertThat(leaves(peer(visited), peer(1), peer(NEIGHBOURS))).containsExactly(peer(NEIGHBOURS));
  }

  private void announceWithoutServing(Transaction transaction, int announcers) {
    for (int i = 1; i <= announcers; i++) {
      node.announces(peer(i), transaction);
      node.written();
      node.sends(peer(i), new Frame.NotFound(List.of(transaction.id())));
    }
  }

  /** The numbers of the peers that the next step of a search dials. */
  private List<Integer> searches() {
    node.fired(new Timer.SearchDue());
    return only(Effect.Dial.class, node.written()).stream().map(dial -> number(dial)).toList();
  }

  @Test
  void nodeWhoseNeighboursServeNothingAsksOtherPeersAndKeepsTheOneThatServes() {
    knows(90);
    Transaction withheld = tx("withheld");
    announceWithoutServing(withheld, 2);

    List<Integer> visited = searches();
    assertThat(visited).hasSize(NEIGHBOURS);
    node.dialledUp(visited.getFirst());
    node.written();
    node.serves(peer(visited.getFirst()), withheld);
    node.dialledUp(visited.getLast());
    assertThat(searches()).isEmpty();
    node.fired(new Timer.SearchDue());

    assertThat(only(Effect.Close.class, node.written()))
        .map(Effect.Close::link)
        .containsExactly(node.linkOf(peer(NEIGHBOURS)), node.linkOf(peer(visited.getLast())));
  }

  @Test
  void searchWhosePeersServeNothingTriesOthersTwiceAndThenPausesForEachRound() {
    knows(90);
    announceWithoutServing(tx("withheld"), 2);

    for (int round = 0; round < 3; round++) {
      List<Integer> visited = searches();
      assertThat(visited).hasSize(NEIGHBOURS);
      visited.forEach(node::dialledUp);
      node.written();
    }
    assertThat(searches()).isEmpty();
    node.fired(new Timer.SearchDue());

    List<Effect> effects = node.written();
    assertThat(only(Effect.Close.class, effects)).hasSize(3 * NEIGHBOURS);
    assertThat(only(Effect.Schedule.class, effects))
        .filteredOn(schedule -> schedule.timer() instanceof Timer.SearchDue)
        .singleElement()
        .satisfies(pause -> assertThat(pause.delay()).isGreaterThan(Duration.ofMinutes(1)));
  }

  @Test
  void searchOnASlowLineDialsOnlyAsManyNewPeersAsHaveLinked() {
    knows(90);
    announceWithoutServing(tx("withheld"), 2);
    node.dialledUp(searches().getFirst());
    node.written();

    assertThat(searches()).hasSize(1);
  }

  @Test
  void falseAnnouncementsCauseNoSearchWhileANeighbourBringsTransactions() {
    knows(90);
    announceWithoutServing(tx("invented"), 2);
    node.announces(peer(3), tx("real"));
    node.written();
    node.serves(peer(3), tx("real"));

    assertThat(searches()).isEmpty();
  }

  @Test
  void singleAnnouncerCausesNoSearch() {
    knows(90);
    announceWithoutServing(tx("invented"), 1);

    assertThat(searches()).isEmpty();
  }

  @Test
  void secondSearchWaitsForThePauseAfterTheFirst() {
    knows(90);
    announceWithoutServing(tx("first"), 2);
    assertThat(searches()).isNotEmpty();
    assertThat(searches()).isEmpty();
    node.fired(new Timer.SearchDue());

    announceWithoutServing(tx("during the pause"), 2);
    assertThat(searches()).isEmpty();
    announceWithoutServing(tx("after the pause"), 2);
    assertThat(searches()).isNotEmpty();
  }

  @Test
  void visitedPeerStaysIfLinksAreLacking() {
    knows(90);
    int visited = audits().orElseThrow();
    node.dialledUp(visited);
    node.peerDown(peer(3));
    assertThat(leaves(peer(visited), peer(NEIGHBOURS))).isEmpty();
  }

  @Test
  void leavesUnaryPeer() {
    knows(90);
    int visited = audits().orElseThrow();
    node.unaryPeerUp(visited);
    assertThat(pathTo(visited)).isEqualTo("unary");
    leaves();
    assertThat(pathTo(visited)).isEmpty();
  }

  @Test
  void makesNoVisitsWithTooFewLinks() {
    knows(90);
    node.peerDown(peer(3));
    node.written();
    assertThat(audits()).isEmpty();
  }

  @Test
  void makesNoVisitsInFullMesh() {
    knows(0);
    assertThat(audits()).isEmpty();
  }
}
