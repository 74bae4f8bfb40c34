package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Real nodes in this process with the local API, for tests of commands. */
final class LocalNodes implements AutoCloseable {

  private final Path root;
  private final List<PeerNode> running = new ArrayList<>();

  LocalNodes(Path root) {
    this.root = root;
  }

  PeerNode start(String name, Consumer<NodeSettings.Changes> change) throws StartException {
    PeerNode node =
        PeerNode.start(
            NodeSettings.defaults(name, root.resolve(name))
                .with(changes -> {
                  changes.listenHost = "127.0.0.1";
                  changes.anyPorts();
                  change.accept(changes);
                }),
            StartupLog.SILENT);
    running.add(node);
    return node;
  }

  static List<BootstrapNode> at(int... ports) {
    return Arrays.stream(ports)
        .mapToObj(port -> new BootstrapNode(new PeerAddress("127.0.0.1", port), Optional.empty()))
        .toList();
  }

  /** Runs a command for one of the nodes. */
  CommandRun run(String name, String... arguments) {
    return CommandRun.in(root.resolve(name), arguments);
  }

  /** Returns the body at this address of a telemetry listener. */
  static String get(URI address) throws IOException, InterruptedException {
    return ApiClient.at(address).get("").body();
  }

  @Override
  public void close() {
    running.forEach(PeerNode::close);
  }
}
