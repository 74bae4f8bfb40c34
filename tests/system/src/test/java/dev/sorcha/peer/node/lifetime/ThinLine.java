package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.net.peerport.fragments.Lane;
import dev.sorcha.peer.net.peerport.fragments.SendOrder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;

/**
 * One direction of the slowest supported line, which all links of a node share. {@link Scenario}
 * shortens the timeouts to about a fifth, so the line is five times as fast as the real one. Links
 * take turns, and each of them sends in the order of the peer port.
 */
final class ThinLine {

  static final Duration LATENCY = Duration.ofMillis(200);

  /** What the peer port has on its way on such a line. */
  static final int WINDOW_BYTES = 12_000;

  private static final int BYTES_PER_SECOND = 20_000;
  private static final int FRAGMENT_BYTES = 2_000;

  /** A frame on its way through the line. */
  interface Transfer {
    /** Whether the rest of it is dropped. */
    boolean isCancelled();

    /** Whether its link paces all frames. */
    boolean isPaced();

    void onProgress(int bytes);

    void onEnded();
  }

  private static final class Waiting {
    final Transfer transfer;
    int bytesLeft;

    Waiting(Transfer transfer, int bytes) {
      this.transfer = transfer;
      this.bytesLeft = bytes;
    }
  }

  private final Simulation simulation;
  private final LinkedHashMap<LinkId, SendOrder<Waiting>> links = new LinkedHashMap<>();

  ThinLine(Simulation simulation) {
    this.simulation = simulation;
  }

  void send(LinkId link, int bytes, Lane lane, boolean isBarrier, Transfer transfer) {
    boolean wasIdle = links.isEmpty();
    SendOrder<Waiting> queues = links.computeIfAbsent(link, _ -> new SendOrder<>());
    if (isBarrier) {
      queues.addBarrier(new Waiting(transfer, bytes));
    } else {
      queues.add(lane, new Waiting(transfer, bytes));
    }
    if (wasIdle) {
      sendFragment();
    }
  }

  private void sendFragment() {
    LinkId link = links.firstEntry().getKey();
    SendOrder<Waiting> queues = links.firstEntry().getValue();
    boolean isPaced = Objects.requireNonNull(queues.peek(false)).message().transfer.isPaced();
    var turn = Objects.requireNonNull(queues.peek(isPaced));
    Waiting first = turn.message();
    int bytes = first.transfer.isCancelled() ? 0 : Math.min(first.bytesLeft, FRAGMENT_BYTES);
    simulation.after(
        Duration.ofNanos(bytes * 1_000_000_000L / BYTES_PER_SECOND),
        () -> {
          first.bytesLeft -= bytes;
          queues.onSent(turn.lane(), bytes);
          first.transfer.onProgress(bytes);
          if (first.bytesLeft == 0 || first.transfer.isCancelled()) {
            queues.remove(turn);
            first.transfer.onEnded();
          }
          if (queues.isEmpty()) {
            links.remove(link);
          } else {
            links.putLast(link, queues);
          }
          if (!links.isEmpty()) {
            sendFragment();
          }
        });
  }
}
