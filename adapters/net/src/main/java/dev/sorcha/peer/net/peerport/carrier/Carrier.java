package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.List;
import java.util.Optional;

/** One way to carry bytes to the port of a peer, such as a socket or a tunnel through a proxy. */
public interface Carrier {

  /**
   * What a dial wants to reach.
   *
   * @param peer the only key that may answer; empty if any may
   */
  record Target(PeerAddress address, Optional<PeerId> peer) {}

  /** One word for operators, such as "direct" or "proxy". */
  String name();

  /** Whether this carrier is worth trying for the target. It does not block. */
  boolean reaches(Target target);

  /** The most round trips that {@link #open} takes, including that of TCP. */
  int roundTrips();

  /** Looks up the names on the way, and returns a route for each address. It does not block. */
  Future<List<Route>> routes(Target target, EventLoop loop);

  /**
   * Opens a stream of bytes. It is called on the loop and does not block.
   *
   * @param loop the event loop on which the channel must be registered
   * @param opened receives an active channel whose pipeline takes and delivers the peer's bytes as
   *     {@code ByteBuf}s. The caller may complete it first, after a timeout or because another
   *     route was faster. The carrier then closes whatever it has opened.
   */
  void open(Route route, EventLoop loop, Promise<Channel> opened);
}
