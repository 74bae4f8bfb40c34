package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.store.engine.LooseStore;
import java.nio.file.Path;
import java.util.List;

/**
 * A node that acknowledges submissions before the fsync, as a control for the test of power cuts.
 */
final class LooseNode {

  private LooseNode() {}

  /**
   * Runs until it is killed.
   *
   * @param arguments arguments of {@code run}; only {@code --data-dir} is used
   */
  public static void main(String[] arguments) throws Exception {
    List<String> given = List.of(arguments);
    Path dataDir = Path.of(given.get(given.indexOf("--data-dir") + 1));
    NodeSettings settings =
        NodeSettings.defaults("loose", dataDir)
            .with(changes -> {
              changes.listenHost = "127.0.0.1";
              changes.anyPorts();
            });
    StartupLog lines = (stage, verdict, detail) -> System.out.println(stage + " " + detail);
    PeerNode node = Assemblies.withStore(settings, lines, LooseStore::open).start();
    node.awaitStop();
  }
}
