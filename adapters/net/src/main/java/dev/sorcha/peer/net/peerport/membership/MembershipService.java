package dev.sorcha.peer.net.peerport.membership;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.CallerInterceptor;
import dev.sorcha.peer.net.peerport.FailedAnswers;
import dev.sorcha.peer.net.peerport.PeerAuthorizer;
import dev.sorcha.peer.net.peerport.codec.MembersCodec;
import dev.sorcha.peer.net.peerport.tunnel.TunnelPort;
import dev.sorcha.peer.net.peerport.unary.UnaryInbox;
import dev.sorcha.peer.wire.membership.AuthorityLocation;
import dev.sorcha.peer.wire.membership.JoinRequest;
import dev.sorcha.peer.wire.membership.LocateRequest;
import dev.sorcha.peer.wire.membership.Membership;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.membership.Refusal;
import dev.sorcha.peer.wire.membership.RefusalNoted;
import dev.sorcha.peer.wire.membership.RenewRequest;
import dev.sorcha.peer.wire.membership.SyncRequest;
import dev.sorcha.peer.wire.membership.SyncResponse;
import dev.sorcha.peer.wire.tunnel.TunnelFrame;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Serves {@code PeerMembership}, the only service for peers without a valid certificate of the
 * network. Few requests are served at a time, because anybody can make them.
 */
public final class MembershipService extends PeerMembershipGrpc.PeerMembershipImplBase {

  /** Requests that sign and write at the same time. A guess. */
  public static final int MAX_AT_ONCE = 4;

  private static final int MAX_DETAIL = 300;

  /** Longest next key in bytes: RSA of 4096 bits has 550. */
  private static final int MAX_KEY_BYTES = 2_048;

  private final Supplier<MembershipHandler> handler;
  private final PeerAuthorizer authorizer;
  private final UnaryInbox inbox;
  private final TunnelPort tunnels;
  private final Semaphore free = new Semaphore(MAX_AT_ONCE);

  private interface Work<T> {
    T run(X509Certificate shown)
        throws MembershipHandler.RefusedException, IOException, GeneralSecurityException;
  }

  public MembershipService(
      Supplier<MembershipHandler> handler,
      PeerAuthorizer authorizer,
      UnaryInbox inbox,
      TunnelPort tunnels) {
    this.tunnels = tunnels;
    this.inbox = inbox;
    this.handler = handler;
    this.authorizer = authorizer;
  }

  /** The number of requests that are being served. */
  public int served() {
    return MAX_AT_ONCE - free.availablePermits();
  }

  @Override
  public void join(JoinRequest request, StreamObserver<Membership> answer) {
    serve(
        answer,
        shown ->
            message(
                handler
                    .get()
                    .join(shown.getPublicKey(), request.getSecret(), request.getRequestId())));
  }

  @Override
  public void renew(RenewRequest request, StreamObserver<Membership> answer) {
    String peer = CallerInterceptor.current().id().hex();
    serve(
        answer,
        shown -> {
          PublicKey next =
              request.getNextKey().isEmpty() ? shown.getPublicKey() : proven(request, peer);
          return message(handler.get().renew(shown, next, request.getAdmission()));
        });
  }

  @Override
  public void locate(LocateRequest request, StreamObserver<AuthorityLocation> answer) {
    serve(
        answer,
        shown -> {
          var location = handler.get().locate(shown);
          return AuthorityLocation.newBuilder()
              .addAllStatements(location.statements())
              .addAllRemovals(location.removals())
              .setAddress(location.address().map(PeerAddress::toString).orElse(""))
              .setRenews(location.renews())
              .build();
        });
  }

  @Override
  public StreamObserver<TunnelFrame> relayToAuthority(StreamObserver<TunnelFrame> out) {
    return tunnels.serveGuest(handler.get().authority(), out);
  }

  /** The text that the next key signs, so that nobody can register a key of others. */
  static byte[] proofOf(String peer) {
    return ("sorcha-next-key" + peer).getBytes(StandardCharsets.US_ASCII);
  }

  private static PublicKey proven(RenewRequest request, String peer)
      throws MembershipHandler.RefusedException {
    try {
      if (request.getNextKey().size() > MAX_KEY_BYTES) {
        throw new GeneralSecurityException(request.getNextKey().size() + " bytes");
      }
      PublicKey key =
          KeyFactory.getInstance("EC")
              .generatePublic(new X509EncodedKeySpec(request.getNextKey().toByteArray()));
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initVerify(key);
      signature.update(proofOf(peer));
      if (!signature.verify(request.getProof().toByteArray())) {
        throw new GeneralSecurityException("the proof is invalid");
      }
      return key;
    } catch (GeneralSecurityException wrong) {
      throw new MembershipHandler.RefusedException("next key: " + wrong.getMessage());
    }
  }

  /** Runs on a thread of its own: signing and writing would hold up the sockets. */
  private <T> void serve(StreamObserver<T> answer, Work<T> work) {
    X509Certificate shown;
    try {
      shown = CallerInterceptor.certificate();
    } catch (SSLPeerUnverifiedException nobody) {
      answer.onError(Status.UNAUTHENTICATED.withCause(nobody).asRuntimeException());
      return;
    }
    if (!free.tryAcquire()) {
      answer.onError(UnaryInbox.busy("too many requests for certificates"));
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("membership")
        .start(() -> {
          try {
            answer.onNext(work.run(shown));
            answer.onCompleted();
          } catch (MembershipHandler.RefusedException no) {
            answer.onError(
                Status.FAILED_PRECONDITION.withDescription(no.getMessage()).asException());
          } catch (IOException | GeneralSecurityException broken) {
            answer.onError(Status.UNAVAILABLE.withDescription(broken.getMessage()).asException());
          } catch (RuntimeException | Error bug) {
            FailedAnswers.log(bug);
            FailedAnswers.end(answer);
          } finally {
            free.release();
          }
        });
  }

  private static Membership message(MembershipHandler.Membership issued)
      throws CertificateEncodingException {
    return Membership.newBuilder()
        .setNetwork(issued.network())
        .setOpen(issued.open())
        .setAuthority(ByteString.copyFrom(issued.authority().getEncoded()))
        .setCertificate(ByteString.copyFrom(issued.certificate().getEncoded()))
        .addAllRemovals(issued.removals())
        .addAllStatements(issued.statements())
        .setLifetimeSeconds(issued.lifetime().toSeconds())
        .build();
  }

  @Override
  public void syncStatements(SyncRequest request, StreamObserver<SyncResponse> answer) {
    if (isAdmitted(answer)) {
      Caller caller = CallerInterceptor.current();
      UnaryInbox.Parse parse = () -> MembersCodec.decode(request, authorizer.rules());
      authorizer
          .rules()
          .verifier()
          .execute(
              request.getSerializedSize(),
              () ->
                  inbox.serve(
                      caller, parse, Response.Statements.class, MembersCodec::encode, answer));
    }
  }

  /** Whether the caller belongs to this node's network. If not, the call is ended with an error. */
  private boolean isAdmitted(StreamObserver<?> answer) {
    try {
      if (authorizer.judge(
              CallerInterceptor.session(), CallerInterceptor.current().id(), authorizer.network())
          instanceof Refused refused) {
        answer.onError(
            Status.PERMISSION_DENIED.withDescription(refused.detail()).asRuntimeException());
        return false;
      }
      return true;
    } catch (SSLPeerUnverifiedException nobody) {
      answer.onError(Status.UNAUTHENTICATED.withCause(nobody).asRuntimeException());
      return false;
    }
  }

  @Override
  public void refuse(Refusal refusal, StreamObserver<RefusalNoted> answer) {
    PeerId peer = CallerInterceptor.current().id();
    String detail = refusal.getDetail().replaceAll("\\p{Cntrl}", " ");
    authorizer.report(
        peer,
        true,
        Exclusion.ofWord(refusal.getWhy()).orElse(Exclusion.NOT_A_MEMBER),
        detail.substring(0, Math.min(MAX_DETAIL, detail.length())));
    answer.onNext(RefusalNoted.getDefaultInstance());
    answer.onCompleted();
  }
}
