package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.core.boundary.Caller;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.codec.SocketAddresses;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Refuses callers of other networks, and puts the others into the context of their call. */
public final class CallerInterceptor implements ServerInterceptor {

  private static final Context.Key<Caller> CALLER = Context.key("caller");
  private static final Context.Key<SSLSession> SESSION = Context.key("session");
  private static final Context.Key<SocketAddress> ADDRESS = Context.key("address");

  /** Key of the peer ID in a TLS session. */
  private static final String ID = "dev.sorcha.peer.id";

  private static final String HOST = "dev.sorcha.peer.host";

  private final Function<X509Certificate, PeerId> identify;
  private final PeerAuthorizer authorizer;

  /**
   * @param identify derives the peer ID from a certificate
   */
  public CallerInterceptor(Function<X509Certificate, PeerId> identify, PeerAuthorizer authorizer) {
    this.identify = identify;
    this.authorizer = authorizer;
  }

  /** Records the peer's IP address, which differs from the socket's behind a front end. */
  public static void setHost(SSLSession session, String host) {
    session.putValue(HOST, host);
  }

  /** The peer's IP address; empty if it is unknown. */
  public static String host(SSLSession session, @Nullable SocketAddress from) {
    return session.getValue(HOST) instanceof String host ? host : SocketAddresses.host(from);
  }

  /** The caller of the call that this thread serves. */
  public static Caller current() {
    return Objects.requireNonNull(CALLER.get(), "no caller: the interceptor is missing");
  }

  /** The TLS session of the call. */
  public static SSLSession session() {
    return Objects.requireNonNull(SESSION.get(), "no session");
  }

  /** The remote address of the call's connection. */
  public static Optional<SocketAddress> address() {
    return Optional.ofNullable(ADDRESS.get());
  }

  /** The certificate that the caller showed in its TLS handshake. */
  public static X509Certificate certificate() throws SSLPeerUnverifiedException {
    return (X509Certificate) session().getPeerCertificates()[0];
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      if (session == null) {
        throw new SSLPeerUnverifiedException("no TLS session");
      }
      SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      Caller caller = new Caller(id(session), host(session, from));
      if (judge(session, caller.id(), call.getMethodDescriptor(), headers)
          instanceof Refused refused) {
        call.close(
            Status.PERMISSION_DENIED.withDescription(refused.detail()),
            NetworkHeader.refusal(
                refused, authorizer.network(), authorizer.rules().removalOf(caller.id())));
        return new ServerCall.Listener<>() {};
      }
      // Outsiders may call the membership service.
      boolean isPeer = !isAboutMembership(call.getMethodDescriptor());
      if (isPeer) {
        authorizer.rules().claimedNames().onClaim(caller.id(), NameHeader.of(headers));
      }
      return Contexts.interceptCall(
          Context.current().withValues(CALLER, caller, SESSION, session, ADDRESS, from),
          NetworkHeader.naming(authorizer.rules(), isPeer, call),
          headers,
          next);
    } catch (SSLPeerUnverifiedException nobody) {
      call.close(
          Status.UNAUTHENTICATED.withDescription("show a certificate: " + nobody.getMessage()),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  private Admission judge(
      SSLSession session, PeerId caller, MethodDescriptor<?, ?> method, Metadata headers)
      throws SSLPeerUnverifiedException {
    Optional<Admission> refusal = authorizer.leaves().refusal(session, method);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    return isAboutMembership(method)
        ? new Admission.Admitted(Optional.empty())
        : authorizer.judge(session, caller, NetworkHeader.of(headers));
  }

  private static boolean isAboutMembership(MethodDescriptor<?, ?> method) {
    return PeerMembershipGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  /** Cached in the session, which has one certificate. */
  private PeerId id(SSLSession session) throws SSLPeerUnverifiedException {
    if (session.getValue(ID) instanceof PeerId known) {
      return known;
    }
    PeerId id = identify.apply((X509Certificate) session.getPeerCertificates()[0]);
    session.putValue(ID, id);
    return id;
  }
}
