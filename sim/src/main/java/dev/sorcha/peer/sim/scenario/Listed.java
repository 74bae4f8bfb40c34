package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.sim.world.SimNode;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/** Checks that honest nodes hand out no peer list with a dead node. */
final class Listed {

  /** An unknown caller that asks every node for a list. */
  private static final Caller OUTSIDER = new Caller(new PeerId("5".repeat(64)), "119.1.2.3");

  private final Stage stage;
  private final LinkedHashSet<PeerId> dead = new LinkedHashSet<>();
  private boolean forbidden;
  private long lists;

  Listed(Stage stage, Collection<SimNode> dead) {
    this.stage = stage;
    dead.forEach(node -> this.dead.add(node.id()));
    stage.network().conduct().listen(this::onList);
  }

  /** Starts the check: the dead may be in no list. */
  void forbid() {
    forbidden = true;
  }

  /** Asks every honest node for a list. */
  void probe() {
    Request ask = new Request.ListPeers(Frame.MAX_PEERS);
    for (SimNode node : stage.honestUp()) {
      node.receive(new Input.Received(OUTSIDER, ask, stage.network().replies().ask(node)));
    }
    stage.figure("lists looked through", lists);
  }

  private void onList(SimNode from, List<PeerInfo> peers) {
    if (!forbidden) {
      return;
    }
    lists++;
    for (PeerInfo peer : peers) {
      if (dead.contains(peer.id())) {
        throw stage.broken("node " + from.index() + " passes on a dead peer: " + peer);
      }
    }
  }
}
