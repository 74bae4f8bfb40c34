package dev.sorcha.peer.core.topics;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LeafBodiesTest {
  private static final int LEAVES = 250;
  private static final Transaction PRICE = tx("price");
  private static final Transaction SNAPSHOT = Transaction.owning(new byte[Frame.MAX_WHOLE]);

  private final LeafBodies bodies = new LeafBodies();
  private final Effects out =
      new Effects(_ -> new Router.Route.Stream(new LinkId(1), Dialect.OURS));
  private int answered;

  @Test
  void allLeavesGetOnePriceWithFewReadsAtATime() {
    requestForAll(PRICE);
    assertThat(loads()).hasSize(LeafBodies.MAX_LOADS);

    assertThat(sent()).hasSize(LEAVES).containsOnly(frameOf(PRICE));
  }

  @Test
  void longBodiesWaitForSlowLinesAndShortOnesDoNot() {
    int room = LeafBodies.MAX_LONG_BYTES / Frame.MAX_WHOLE;
    requestForAll(SNAPSHOT);
    request(LEAVES, PRICE);
    assertThat(sent()).hasSize(room + 1).endsWith(frameOf(PRICE));

    bodies.onLeft(peer(0), out);
    bodies.onLinkGone(peer(1), out);

    assertThat(sent()).hasSize(room + 3);
  }

  @Test
  void readForAnEarlierLinkDoesNotReachTheNextOne() {
    request(0, SNAPSHOT);
    bodies.onLinkGone(peer(0), out);
    request(0, PRICE);

    assertThat(sent()).containsExactly(frameOf(PRICE));
  }

  @Test
  void leafWhoseLineCarriesAlarmsIsStalledOnlyOnceThatStops() {
    requestForAll(SNAPSHOT);
    assertThat(sent()).isNotEmpty();
    Instant start = Instant.EPOCH;
    assertThat(bodies.findStalled(start)).isEmpty();

    IntStream.range(0, 1_000).forEach(_ -> bodies.onSendQueueAdvanced(peer(0)));

    assertThat(bodies.findStalled(start.plusSeconds(1_000)))
        .contains(peer(1))
        .doesNotContain(peer(0));
    assertThat(bodies.findStalled(start.plusSeconds(3_000))).contains(peer(0));
  }

  private void requestForAll(Transaction body) {
    IntStream.range(0, LEAVES).forEach(leaf -> request(leaf, body));
  }

  private void request(int leaf, Transaction body) {
    bodies.onRequested(peer(leaf), List.of(new Announcement(body.id(), body.size())), out);
  }

  private List<Effect.LoadLogBodies> loads() {
    return only(Effect.LoadLogBodies.class, out.written());
  }

  /** Answers all reads of the disk, and returns the frames so far. */
  private List<Frame> sent() {
    while (answered < loads().size()) {
      Effect.LoadLogBodies load = loads().get(answered++);
      Transaction body = load.ids().contains(PRICE.id()) ? PRICE : SNAPSHOT;
      bodies.onLoaded(new Input.LogBodiesLoaded(load, load.ids(), List.of(body)), out);
      bodies.checkInvariants();
    }
    return only(Effect.Send.class, out.written()).stream().map(Effect.Send::frame).toList();
  }

  private static Frame frameOf(Transaction body) {
    return new Frame.History.Bodies(List.of(body));
  }
}
