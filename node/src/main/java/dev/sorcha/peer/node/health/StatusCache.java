package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Supplies the node's status without hanging: it waits briefly for the core and otherwise returns
 * the last known status.
 */
public final class StatusCache implements Supplier<NodeStatus> {

  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private final Mailbox mailbox;
  private volatile NodeStatus last;
  private volatile boolean running;

  public StatusCache(PeerId self, Mailbox mailbox) {
    this.mailbox = mailbox;
    this.last =
        new NodeStatus(
            self,
            NetworkState.STANDALONE,
            "the node is starting",
            NodeStatus.Queue.EMPTY,
            0,
            0,
            new NodeStatus.Network(0, 0, 0, List.of(), Optional.empty()),
            new NodeStatus.Discovery(
                NodeStatus.Phase.INITIAL, 0, Optional.empty(), Optional.empty(), Optional.empty()),
            List.of());
  }

  /** Marks the event loop as running, so that it can be asked. */
  public void onLoopStarted() {
    running = true;
  }

  @Override
  public NodeStatus get() {
    if (!running) {
      return last;
    }
    try {
      last =
          mailbox.ask(Input.NodeAsked::new).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).status();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuck) {
      // The loop is busy, stuck or dead, which another probe reports.
      return last;
    }
    return last;
  }

  /** Returns the last known status without asking the core. */
  NodeStatus lastKnown() {
    return last;
  }
}
