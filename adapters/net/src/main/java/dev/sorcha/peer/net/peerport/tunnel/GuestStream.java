package dev.sorcha.peer.net.peerport.tunnel;

import dev.sorcha.peer.core.boundary.Frame.Tunnel;
import dev.sorcha.peer.net.peerport.codec.MalformedMessageException;
import dev.sorcha.peer.net.peerport.codec.TunnelCodec;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.tunnel.TunnelFrame;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** The guest's side of a tunnel to the authority: a stream to a member that relays it. */
public final class GuestStream implements StreamObserver<TunnelFrame> {

  private final Consumer<Tunnel> receiver;

  private GuestStream(Consumer<Tunnel> receiver) {
    this.receiver = receiver;
  }

  /** Returns an opener of tunnels through the member at the other end of a channel. */
  public static TunnelEnd.Opener through(ManagedChannel relay) {
    return receiver -> {
      StreamObserver<TunnelFrame> out =
          PeerMembershipGrpc.newStub(relay).relayToAuthority(new GuestStream(receiver));
      return new TunnelEnd(0, frame -> out.onNext(TunnelCodec.encode(frame)));
    };
  }

  @Override
  public void onNext(TunnelFrame message) {
    try {
      TunnelCodec.decode(message, 0).ifPresent(receiver);
    } catch (MalformedMessageException oversized) {
      receiver.accept(new Tunnel.Close(0, Tunnel.Reason.VIOLATION));
    }
  }

  @Override
  public void onError(Throwable failed) {
    receiver.accept(new Tunnel.Close(0, Tunnel.Reason.NOT_LINKED));
  }

  @Override
  public void onCompleted() {
    receiver.accept(new Tunnel.Close(0, Tunnel.Reason.DONE));
  }
}
