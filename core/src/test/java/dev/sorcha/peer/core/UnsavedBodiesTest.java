package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.has;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static dev.sorcha.peer.core.Samples.txOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node whose disk was low gets what a peer without a stream has announced meanwhile. */
final class UnsavedBodiesTest {

  private final TestNode node = TestNode.alone();
  private final PeerId hub = node.unaryPeerUp(1);

  @BeforeEach
  void fillDisk() {
    node.happens(new Input.StorageChanged(false));
  }

  @Test
  void unsavedTransactionIsSavedOnceThereIsRoom() {
    Change.Keep failed = failToSave(tx("sale"));

    List<Effect> effects = freeDisk();

    assertThat(Samples.changes(Change.Keep.class, effects)).containsExactly(failed);
    assertThat(Samples.events(NodeEvent.TransactionsMissed.class, effects)).isEmpty();
  }

  @Test
  void largeTransactionIsRequestedAgainOnceThereIsRoom() {
    Transaction large = txOf(Frame.MAX_WHOLE + 1);
    announce(large);
    var stage = new Change.Large.Stage(large.id(), 0, Chunk.allOf(large).getFirst());
    node.happens(new Input.SaveFailed(stage, "disk full"));

    assertThat(only(Effect.Call.class, freeDisk()))
        .anyMatch(it -> it.request() instanceof Request.OfChunks);
  }

  @Test
  void moreThanTheNodeRemembersIsAGap() {
    for (int i = 0; i <= 4_096; i++) {
      failToSave(tx("sale " + i));
    }

    assertThat(Samples.events(NodeEvent.TransactionsMissed.class, freeDisk())).hasSize(1);
  }

  private void announce(Transaction body) {
    // The pause keeps the peer within its limit for calls.
    node.passes(Duration.ofMillis(100));
    node.calls(1, new Request.Notify(has(body)));
    node.written();
  }

  private Change.Keep failToSave(Transaction body) {
    announce(body);
    node.answers(hub, new Response.Found(new Request.Get(body.id()), body));
    Change.Keep change = Samples.changes(Change.Keep.class, node.written()).getFirst();
    node.happens(new Input.SaveFailed(change, "disk full"));
    return change;
  }

  private List<Effect> freeDisk() {
    node.written();
    node.happens(new Input.StorageChanged(true));
    return node.written();
  }
}
