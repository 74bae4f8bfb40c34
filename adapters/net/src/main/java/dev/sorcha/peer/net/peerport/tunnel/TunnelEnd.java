package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.core.boundary.Frame;
import java.util.function.Consumer;

/**
 * The sending side of one end of a tunnel.
 *
 * @param id the number for the frames that this end sends
 */
public record TunnelEnd(long id, Consumer<Frame.Tunnel> out) {

  /** Opens a tunnel, or takes one that another node has opened. */
  public interface Opener {

    /**
     * Returns the sending side of the tunnel.
     *
     * @param receiver gets the frames of the other end on any thread, a close being the last
     */
    TunnelEnd open(Consumer<Frame.Tunnel> receiver);
  }

  void send(Frame.Tunnel frame) {
    out.accept(frame);
  }

  void close() {
    send(new Frame.Tunnel.Close(id, Frame.Tunnel.Reason.DONE));
  }
}
