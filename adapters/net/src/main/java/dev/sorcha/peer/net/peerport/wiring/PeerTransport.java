package dev.sorcha.peer.net.peerport.wiring;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;

/** Carries out the core's effects on the network. No method blocks. */
public interface PeerTransport {
  /** Dials a peer by one transport; the outcome goes to the core. */
  void dial(Effect.Dial dial);

  /** Writes a frame on a link. */
  void send(LinkId link, Dialect dialect, Frame frame);

  /** Writes a frame ahead of those that wait, on a link whose ends have exchanged hellos. */
  void sendWithPriority(LinkId link, Frame frame);

  /** Writes the frames that have waited for others of their batch, if there are any. */
  default void flush() {}

  /**
   * Ends a link after all waiting messages. Peers that understand it have received the reason in a
   * frame.
   */
  void close(LinkId link);

  /** Stops reading from all connections of a peer for this time. */
  void stopReading(PeerId peer, Duration time);

  /** Makes a unary call; the outcome goes to the core. */
  void call(PeerId to, PeerAddress at, Transport transport, Request request);

  /** Closes the connections for unary calls to a peer, after the calls in progress. */
  void hangUp(PeerId to, PeerAddress at);

  /** Carries out work for a tunnel; outcomes go to the core. */
  void relay(Effect.OfRelay work);
}
