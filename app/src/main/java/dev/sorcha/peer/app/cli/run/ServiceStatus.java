package dev.sorcha.peer.app.cli.run;

import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.node.PeerNode;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Describes a node in one line for its service manager, as in {@code systemctl status}. */
final class ServiceStatus {

  private static final int TIMEOUT_MILLIS = 500;

  private ServiceStatus() {}

  /** Returns the line; empty if only a restart helps the node. */
  static Optional<String> of(PeerNode node) {
    if (!node.isAlive()) {
      return Optional.empty();
    }
    try {
      return Optional.of(line(node.status().get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)));
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | TimeoutException busy) {
      return Optional.of("busy");
    }
  }

  private static String line(NodeStatus status) {
    return "%s, %s reachable, %s in the outbox"
        .formatted(
            status.state().name().toLowerCase(Locale.ROOT),
            Formats.count(status.reachable(), "peer"),
            Formats.count(status.outbox(), "transaction"));
  }
}
