package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A peer that reads the log opens a second link so soon that it looks like a crossing dial. */
final class ReplacedLinkTest {

  private final TestNode node =
      new TestNode(
          NodeConfig.defaults(Samples.info(500))
              .withHistory(HistoryConfig.DEFAULT.withServes(true)));

  @Test
  void bodiesThatAreLostWithTheFirstLinkDoNotBlockTheSecond() {
    node.starts(StoredState.EMPTY);
    PeerId reader = Samples.peer(1);
    LinkId first = node.dialled(1);
    node.saysHello(1);
    node.sends(reader, new Frame.History.Ask(0, Samples.query(0, Duration.ZERO)));
    for (int i = 0; i < HistoryConfig.DEFAULT.inLink(); i++) {
      assertThat(fetch(reader, tx("lost " + i))).containsExactly(first);
    }

    node.peerUp(1);
    node.happens(new Input.LinkDown(first, "gone"));

    assertThat(fetch(reader, tx("next"))).containsExactly(node.linkOf(reader));
  }

  /** Requests a body, and returns the links on which the node sends it. */
  private List<LinkId> fetch(PeerId reader, Transaction body) {
    node.sends(reader, new Frame.History.Get(0, List.of(body.id())));
    var load = new Effect.LoadLogBodies(reader, false, List.of(body.id()));
    node.happens(new Input.LogBodiesLoaded(load, load.ids(), List.of(body)));
    return only(Effect.Send.class, node.written()).stream()
        .filter(send -> send.frame() instanceof Frame.History.Bodies)
        .map(Effect.Send::link)
        .toList();
  }
}
