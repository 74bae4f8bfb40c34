package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.TunnelCodec;
import dev.sorcha.peer.wire.tunnel.TunnelFrame;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Relays guests to the authority. A guest is a node without a link, which wants to join or to renew
 * an expired certificate. It names no target, and its stream is the first leg of the tunnel.
 */
public final class GuestRelay {

  /**
   * The limit for the frames of a guest. One window holds 255, and the largest response needs 512
   * for more window. The core ends the tunnel at the first bad frame, and this limit protects its
   * mailbox until then.
   */
  private static final int MAX_FRAMES = 1_024;

  private final TunnelEnds ends;
  private final GuestLimits limits = new GuestLimits(System::nanoTime);

  public GuestRelay(TunnelEnds ends) {
    this.ends = ends;
  }

  /**
   * Serves the stream of a guest.
   *
   * @param host the guest's IP address
   * @param authority empty if this node belongs to no private network
   */
  public StreamObserver<TunnelFrame> serve(
      String host, Optional<PeerId> authority, StreamObserver<TunnelFrame> toGuest) {
    NetGroup group = NetGroup.ofHost(host);
    // Without a handler, gRPC throws when a frame is sent to a guest that has left.
    ((ServerCallStreamObserver<TunnelFrame>) toGuest).setOnCancelHandler(() -> {});
    Guest guest = new Guest(toGuest);
    if (authority.isEmpty()) {
      guest.end(Tunnel.Reason.NOT_LINKED);
    } else if (!limits.tryEnter(group)) {
      guest.end(Tunnel.Reason.BUSY);
    } else {
      guest.open(ends.to(authority.get(), Tunnel.Purpose.GUEST), () -> limits.leave(group));
    }
    return guest;
  }

  private static final class Guest implements StreamObserver<TunnelFrame> {

    private final StreamObserver<TunnelFrame> out;
    private @Nullable TunnelEnd end;
    private Runnable leave = () -> {};
    private boolean hasEnded;
    private int frames;

    Guest(StreamObserver<TunnelFrame> out) {
      this.out = out;
    }

    synchronized void open(TunnelEnd.Opener opener, Runnable onEnded) {
      leave = onEnded;
      end = opener.open(this::onFromAuthority);
    }

    private synchronized void onFromAuthority(Tunnel frame) {
      if (frame instanceof Tunnel.Close(_, var reason)) {
        end(reason);
      } else if (!hasEnded) {
        out.onNext(TunnelCodec.encode(frame));
      }
    }

    @Override
    public synchronized void onNext(TunnelFrame message) {
      TunnelEnd to = end;
      if (hasEnded || to == null) {
        return;
      }
      try {
        Optional<Tunnel> frame = TunnelCodec.decode(message, to.id());
        if (++frames > MAX_FRAMES || frame.isEmpty() || frame.get() instanceof Tunnel.Open) {
          end(Tunnel.Reason.VIOLATION);
        } else if (frame.get() instanceof Tunnel.Close) {
          end(Tunnel.Reason.DONE);
        } else {
          to.send(frame.get());
        }
      } catch (MalformedMessageException oversized) {
        end(Tunnel.Reason.VIOLATION);
      }
    }

    @Override
    public void onError(Throwable lost) {
      end(Tunnel.Reason.DONE);
    }

    @Override
    public void onCompleted() {
      end(Tunnel.Reason.DONE);
    }

    synchronized void end(Tunnel.Reason reason) {
      if (!hasEnded) {
        hasEnded = true;
        Optional.ofNullable(end).ifPresent(TunnelEnd::close);
        leave.run();
        out.onNext(TunnelCodec.encode(new Tunnel.Close(0, reason)));
        out.onCompleted();
      }
    }
  }
}
