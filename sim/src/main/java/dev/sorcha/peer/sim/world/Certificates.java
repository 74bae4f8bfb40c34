package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;

/**
 * Certificates of the nodes in a private network. TLS shows them when a connection opens, and
 * refuses expired ones. A renewed one is shown on open links, too.
 */
public final class Certificates {

  private final Agenda agenda;
  private final SimulatedStreams streams;

  /** Ends by node, in virtual nanoseconds. */
  private final long[] ends;

  Certificates(Agenda agenda, SimulatedStreams streams, int nodes) {
    this.agenda = agenda;
    this.streams = streams;
    this.ends = new long[nodes];
  }

  /** The authority issues a certificate. */
  public void issue(SimNode node, Duration lifetime) {
    ends[node.index()] = agenda.nowNanos() + lifetime.toNanos();
    streams.onRenewed(node);
  }

  /** A node shows its certificate on all its links again. */
  public void showAgain(SimNode node) {
    streams.onRenewed(node);
  }

  /** Virtual nanoseconds until the end of a node's certificate; negative after it. */
  public long leftNanos(SimNode node) {
    return ends[node.index()] - agenda.nowNanos();
  }

  /** Shows the certificate of a node to a peer. */
  void show(SimNode of, SimNode to) {
    to.receive(new Input.Vouched(of.id(), Roles.DEFAULT, Duration.ofNanos(leftNanos(of))));
  }
}
