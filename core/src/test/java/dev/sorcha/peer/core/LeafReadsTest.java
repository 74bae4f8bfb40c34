package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the reads of leaves may cost a hub. */
final class LeafReadsTest {

  private static final Duration YEAR = Duration.ofDays(365);
  private static final long RUN = 7;
  private static final long END = 100;

  private final TestNode hub = TestNode.startedWith(StoredState.EMPTY);
  private final PeerId leaf = leafUp(2);

  @ParameterizedTest
  @CsvSource({"0, 0", "8, 100", "7, 101", "7, 1"})
  void unknownOrEarlierCursorIsServedOnceInFiveSecondsOnAnyLink(long run, long after) {
    int served = 0;
    for (int i = 0; i < 1_000; i++) {
      asks(leaf, RUN, END);
      assertThat(serve()).as("pages from the cursor").isOne();
      hub.sends(leaf, new Frame.History.Ack(new LogPosition(RUN, END)));
      asks(leaf, run, after);
      served += serve();
    }
    assertThat(served).isOne();

    hub.peerDown(leaf);
    asks(leafUp(2), run, after);
    assertThat(hub.framesTo(leaf, hub.written())).contains(new Frame.History.Refused());
    hub.passes(Duration.ofSeconds(5));
    asks(leaf, run, after);
    assertThat(serve()).isOne();
  }

  @Test
  void firstContactsTakeTurnsAndDelayNoOtherPage() {
    asks(leaf, 0, 0);
    serve();
    IntStream.range(10, 20).mapToObj(this::leafUp).toList().forEach(it -> asks(it, 0, 0));
    asks(leaf, RUN, END);
    assertThat(List.of(serve(), serve(), serve())).containsExactly(4 + 1, 4, 2);
  }

  @Test
  void acknowledgementNeverMovesTheCursorBack() {
    asks(leaf, 0, 0);
    serve();
    hub.sends(leaf, new Frame.History.Ack(new LogPosition(RUN, END)));
    hub.sends(leaf, new Frame.History.Ack(new LogPosition(RUN, 1)));
    hub.passes(Duration.ofMinutes(1));
    hub.fired(new Timer.HistoryDue());
    assertThat(only(Effect.SaveCatchUp.class, hub.written()).getLast().state().leaves())
        .containsEntry(leaf, END);
  }

  @Test
  void bodiesThatAreLostWithALinkDoNotBlockOneThatOpenedJustAfterIt() {
    Transaction price = tx("price");
    LinkId first = hub.linkOf(leaf);
    var loads = loadsFor(price);
    assertThat(loads).hasSize(1);
    hub.happens(new Input.LogBodiesLoaded(loads.getFirst(), List.of(price.id()), List.of(price)));
    hub.peerUp(2);
    hub.happens(new Input.LinkDown(first, "gone"));
    assertThat(loadsFor(price)).hasSize(1);
  }

  private List<Effect.LoadLogBodies> loadsFor(Transaction body) {
    hub.sends(leaf, new Frame.History.Get(0, List.of(body.id())));
    var lookUp = only(Effect.LookUpForLeaf.class, hub.written()).getFirst();
    hub.happens(new Input.LookedUpForLeaf(lookUp, Optional.of(List.of(Samples.has(body)))));
    return only(Effect.LoadLogBodies.class, hub.written());
  }

  private void asks(PeerId from, long run, long after) {
    var query = Samples.query(run, YEAR);
    hub.sends(from, new Frame.History.Ask(after, query));
  }

  /** Answers for the index, and returns the number of pages that it was asked for. */
  private int serve() {
    List<Effect.ListForLeaf> requests = only(Effect.ListForLeaf.class, hub.written());
    for (Effect.ListForLeaf request : requests) {
      boolean isKnown = request.query().run() == RUN && request.after() <= END;
      var contact = Optional.of(new PageDetails.FirstContact(0, 0, YEAR)).filter(_ -> !isKnown);
      var details =
          new PageDetails(RUN, true, List.of(), Duration.ZERO, List.of(), List.of(), contact);
      var page = new LeafPage(isKnown ? request.after() : 0, List.of(), END, 0, details);
      hub.happens(new Input.ListedForLeaf(request, Optional.of(page)));
    }
    return requests.size();
  }

  private PeerId leafUp(int number) {
    hub.happens(
        new Input.StatementsKnown(
            List.of(SampleStatements.leaf(number, peer(number), LeafRights.parse("prices", "")))));
    hub.happens(new Input.Vouched(peer(number), Roles.LEAF, YEAR, true));
    return hub.peerUp(number);
  }
}
