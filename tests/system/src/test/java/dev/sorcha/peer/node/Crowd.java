package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.peers.MembershipConfig;
import dev.sorcha.peer.support.Command;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Many real nodes in a separate process, which can be killed at once. */
final class Crowd implements AutoCloseable {

  private final Process process;
  private final Set<PeerId> ids = new TreeSet<>();

  private Crowd(Process process) {
    this.process = process;
  }

  /**
   * Returns a refresh interval with which a network of this size makes at most 100 checks per
   * second. Each is a TLS handshake, and two processors manage about 190.
   */
  static Duration refreshInterval(int nodes) {
    return Duration.ofMillis(10L * nodes * nodes);
  }

  /** Settings of one node, which repeats a failed check after a second. */
  static NodeSettings settings(
      Path folder, String name, List<BootstrapNode> bootstrap, Duration refreshInterval) {
    return NodeSettings.defaults(name, folder.resolve(name))
        .with(changes -> {
          changes.listenHost = "127.0.0.1";
          changes.anyPorts();
          changes.localListeners = false;
          changes.bootstrap = bootstrap;
          changes.membership =
              MembershipConfig.DEFAULT
                  .withRefreshInterval(refreshInterval)
                  .withPeerTimeout(Duration.ofSeconds(1));
        });
  }

  /**
   * Starts this number of nodes, which join the network of the bootstrap node. Returns when all
   * run.
   */
  static Crowd start(int nodes, Path folder, PeerNode bootstrap, Duration refreshInterval)
      throws IOException {
    Process process =
        Command.smallJvm("-Xmx512m", "-DSORCHA_PEER_LOG=ERROR", "-cp", Command.CLASS_PATH)
            .arguments(Crowd.class.getName(), nodes, folder)
            .arguments(bootstrap.id() + "@" + bootstrap.peerAddress(), refreshInterval)
            .errorsTo(Redirect.INHERIT)
            .start();
    Crowd crowd = new Crowd(process);
    BufferedReader out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    for (int i = 0; i < nodes; i++) {
      String line = out.readLine();
      if (line == null) {
        process.destroyForcibly();
        throw new IOException("the crowd ended after " + i + " of " + nodes + " nodes");
      }
      crowd.ids.add(new PeerId(line));
    }
    return crowd;
  }

  /** Returns the IDs of the nodes. */
  Set<PeerId> ids() {
    return ids;
  }

  /** Kills all nodes at once, like {@code kill -9}. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  /** Main method of the other process. Prints the ID of each started node. */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[1]);
    List<BootstrapNode> bootstrap = List.of(BootstrapNode.parse(arguments[2]));
    Duration refreshInterval = Duration.parse(arguments[3]);
    PeerNode last = null;
    for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
      last =
          PeerNode.start(
              settings(folder, "crowd-" + i, bootstrap, refreshInterval), StartupLog.SILENT);
      System.out.println(last.id());
    }
    if (last != null) {
      last.awaitStop();
    }
  }
}
