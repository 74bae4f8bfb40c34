package dev.sorcha.peer.net.peerport.unary;

import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.codec.OriginalMessages;
import dev.sorcha.peer.net.tls.ClaimedNames;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.discovery.PeerListRequest;
import dev.sorcha.peer.wire.discovery.PeerListResponse;
import dev.sorcha.peer.wire.discovery.PingRequest;
import dev.sorcha.peer.wire.discovery.PingResponse;
import dev.sorcha.peer.wire.discovery.RegisterPeerRequest;
import dev.sorcha.peer.wire.discovery.RegisterPeerResponse;
import io.grpc.stub.StreamObserver;

/** Serves the original services' {@code PeerDiscovery}. */
public final class DiscoveryService extends PeerDiscoveryGrpc.PeerDiscoveryImplBase {

  private final UnaryInbox inbox;
  private final OriginalMessages messages;
  private final ClaimedNames names;

  public DiscoveryService(UnaryInbox inbox, OriginalMessages messages, ClaimedNames names) {
    this.names = names;
    this.inbox = inbox;
    this.messages = messages;
  }

  @Override
  public void getPeerList(PeerListRequest message, StreamObserver<PeerListResponse> answer) {
    Caller caller = CallerInterceptor.current();
    inbox.serve(
        caller,
        () -> {
          OriginalMessages.requireSender(message.getRequestingPeerId(), caller.id());
          return new Request.ListPeers(message.getMaxPeers());
        },
        Response.Peers.class,
        messages::peerList,
        answer);
  }

  @Override
  public void registerPeer(
      RegisterPeerRequest message, StreamObserver<RegisterPeerResponse> answer) {
    Caller caller = CallerInterceptor.current();
    // A legacy peer sends its name in place of an ID.
    names.onClaim(caller.id(), message.getPeerInfo().getPeerId());
    inbox.serve(
        caller,
        () -> new Request.Register(OriginalMessages.claim(message.getPeerInfo(), caller.id())),
        Response.Registered.class,
        registered ->
            RegisterPeerResponse.newBuilder()
                .setSuccess(registered.success())
                .setMessage(registered.message())
                .build(),
        answer);
  }

  @Override
  public void ping(PingRequest message, StreamObserver<PingResponse> answer) {
    Caller caller = CallerInterceptor.current();
    inbox.serve(
        caller,
        () -> {
          OriginalMessages.requireSender(message.getPeerId(), caller.id());
          return new Request.Ping();
        },
        Response.Pong.class,
        messages::pong,
        answer);
  }
}
