package dev.sorcha.peer.test;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.node.PeerNode;
import java.util.function.BiConsumer;

/** Gives the tests of the dashboard the internals that the test kit hides from applications. */
public final class BrowserNodes {

  private BrowserNodes() {}

  public static PeerNode running(TestNode node) {
    return node.peer();
  }

  public static TestNetwork network(int nodes, BiConsumer<Integer, NodeSettings.Changes> change) {
    return TestNetwork.of(nodes).with(change);
  }
}
