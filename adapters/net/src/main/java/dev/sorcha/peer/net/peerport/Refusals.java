package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.facts.ExcludedException;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.carrier.Connector;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.membership.Refusal;
import dev.sorcha.peer.wire.membership.RefusalNoted;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Failed dials whose reason is a certificate or a network. This node reports them, and tells the
 * peer why it is refused: a TLS alert would not say it.
 */
public final class Refusals {

  private static final long NOTICE_SECONDS = 5;

  private final Channels channels;
  private final PeerAuthorizer authorizer;

  /**
   * A refusal in the failure of a call.
   *
   * @param byPeer whether the peer refuses this node
   * @param removal the unverified removal that the peer sent as its reason, or empty
   */
  public record Found(boolean byPeer, Exclusion why, String detail, String removal) {}

  public Refusals(Channels channels, PeerAuthorizer authorizer) {
    this.channels = channels;
    this.authorizer = authorizer;
  }

  /** The refusal that made a call or connection fail, if there is one. */
  public static Optional<Found> in(Throwable error) {
    for (Throwable at = error; at != null; at = at.getCause()) {
      if (at instanceof ExcludedException own) {
        return Optional.of(new Found(false, own.why(), String.valueOf(own.getMessage()), ""));
      }
      if (at instanceof RestRefusalException theirs) {
        return Optional.of(
            new Found(true, theirs.why(), String.valueOf(theirs.getMessage()), theirs.removal()));
      }
    }
    Metadata trailers = Status.trailersFromThrowable(error);
    String description = String.valueOf(Status.fromThrowable(error).getDescription());
    return trailers == null
        ? Optional.empty()
        : NetworkHeader.refusalIn(trailers)
            .map(why -> new Found(true, why, description, NetworkHeader.removalIn(trailers)));
  }

  /** A dial succeeded with this result for the core. */
  public void onDialled(PeerId peer, PeerTls.Dial tls, Input connected) {
    authorizer.onDialled(peer, tls, connected);
  }

  /** A dial failed. */
  public void onFailedDial(Connector.Dial carriers, Optional<PeerId> presented, Throwable error) {
    Optional<Found> found = in(error);
    if (found.isEmpty() || presented.isEmpty()) {
      return;
    }
    Found refusal = found.get();
    boolean reported = authorizer.onFailedDial(presented.get(), refusal);
    if (reported && !refusal.byPeer()) {
      Thread.ofVirtual()
          .name("refusal to " + carriers.address())
          .start(() -> notifyPeer(carriers, presented.get(), refusal));
    }
  }

  private void notifyPeer(Connector.Dial carriers, PeerId peer, Found refusal) {
    Channels.Opened opened;
    try {
      opened = channels.openPinned(carriers.toAnswering(peer), peer);
    } catch (SSLException unusable) {
      return;
    }
    PeerMembershipGrpc.newStub(opened.channel())
        .withDeadlineAfter(NOTICE_SECONDS, TimeUnit.SECONDS)
        .refuse(
            Refusal.newBuilder().setWhy(refusal.why().word()).setDetail(refusal.detail()).build(),
            new StreamObserver<RefusalNoted>() {
              @Override
              public void onNext(RefusalNoted noted) {
                // Nothing follows.
              }

              @Override
              public void onError(Throwable error) {
                // A peer that speaks only the specification has no such call.
                opened.channel().shutdownNow();
              }

              @Override
              public void onCompleted() {
                opened.channel().shutdown();
              }
            });
  }
}
