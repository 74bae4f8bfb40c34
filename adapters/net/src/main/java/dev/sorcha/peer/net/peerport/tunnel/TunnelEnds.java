package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Passes frames between the core and this node's own ends of tunnels. The core limits their number
 * and ends each with a close. It is thread-safe.
 */
public final class TunnelEnds {

  private final CoreInbox inbox;
  private final Consumer<TunnelEnd.Opener> listener;
  private final AtomicLong lastId = new AtomicLong();

  /** By the number in the core's frames. */
  private final Map<Long, Consumer<Tunnel>> receivers = new ConcurrentHashMap<>();

  /**
   * @param listener takes each tunnel that another node opens to this one, before it returns
   */
  public TunnelEnds(CoreInbox inbox, Consumer<TunnelEnd.Opener> listener) {
    this.inbox = inbox;
    this.listener = listener;
  }

  /** Returns an opener of tunnels to a member, for which the core finds a path. */
  public TunnelEnd.Opener to(PeerId target, Tunnel.Purpose purpose) {
    return receiver -> {
      TunnelEnd end = register(lastId.incrementAndGet(), receiver);
      end.send(new Tunnel.Open(end.id(), target, purpose));
      return end;
    };
  }

  /**
   * Asks whether a member is linked to this node or to one of its relays. It costs that member no
   * traffic.
   */
  public CompletableFuture<Boolean> probe(PeerId target) {
    CompletableFuture<Boolean> linked = new CompletableFuture<>();
    var _ =
        to(target, Tunnel.Purpose.PROBE)
            .open(frame ->
                linked.complete(
                    frame instanceof Tunnel.Close(_, var reason) && reason == Tunnel.Reason.DONE));
    return linked;
  }

  /** Handles a frame from the core. */
  public void onFrame(Tunnel frame) {
    if (frame instanceof Tunnel.Open) {
      listener.accept(receiver -> register(-frame.id(), receiver));
      return;
    }
    Consumer<Tunnel> receiver =
        frame instanceof Tunnel.Close ? receivers.remove(frame.id()) : receivers.get(frame.id());
    if (receiver != null) {
      receiver.accept(frame);
    }
  }

  /** Ends all tunnels, because the core has stopped. */
  public void closeAll() {
    receivers.keySet().forEach(id -> onFrame(new Tunnel.Close(id, Tunnel.Reason.NOT_LINKED)));
  }

  private TunnelEnd register(long id, Consumer<Tunnel> receiver) {
    receivers.put(-id, receiver);
    return new TunnelEnd(
        id,
        frame -> {
          boolean isOpen =
              frame instanceof Tunnel.Close
                  ? receivers.remove(-id) != null
                  : receivers.containsKey(-id);
          if (isOpen) {
            inbox.put(new Input.FromTunnel(frame));
          }
        });
  }
}
