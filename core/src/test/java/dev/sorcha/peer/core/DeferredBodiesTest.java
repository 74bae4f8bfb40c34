package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reader of the log waits for what the outbox is sending, and for everything behind it. */
final class DeferredBodiesTest {

  private static final Transaction ENTRY = tx("in the outbox");
  private static final Transaction LATER = tx("behind it in the log");

  private final TestNode node = TestNode.alone();
  private final PeerId reader = node.dialledUp(1);

  @Test
  void outboxEntryHoldsAReaderUpOnlyDuringItsFirstAttempt() {
    node.accepts(ENTRY);
    readPage();
    List<TxId> ids = List.of(ENTRY.id(), LATER.id());
    node.sends(reader, new Frame.History.Get(0, ids));
    assertThat(node.framesTo(reader, node.written()))
        .contains(new Frame.History.Unavailable(List.of(), ids));

    node.sends(reader, new Frame.Declined(List.of(ENTRY.id()), DeclineReason.OTHER));
    node.sends(reader, new Frame.History.Get(0, ids));

    assertThat(node.written()).contains(new Effect.LoadLogBodies(reader, false, ids));
    assertThat(node.status().queue().waiting()).isOne();
  }

  /** The peer was restored, and the outbox offers it nothing while it waits for a second copy. */
  @Test
  void peerThatHasAcknowledgedAnEntryGetsItFromTheLog() {
    node.dialledUp(2);
    node.accepts(ENTRY);
    List<TxId> ids = List.of(ENTRY.id());
    node.sends(reader, new Frame.Stored(ids));
    readPage();

    node.sends(reader, new Frame.History.Get(0, ids));

    assertThat(node.written()).contains(new Effect.LoadLogBodies(reader, false, ids));
    assertThat(node.status().queue().waiting()).isOne();
  }

  private void readPage() {
    var query = Samples.query(0, Duration.ZERO);
    node.sends(reader, new Frame.History.Ask(0, query));
    Effect.ListLog request = only(Effect.ListLog.class, node.written()).getFirst();
    node.happens(new ListedLog(List.of(ENTRY, LATER), START).handle(request, START));
  }
}
