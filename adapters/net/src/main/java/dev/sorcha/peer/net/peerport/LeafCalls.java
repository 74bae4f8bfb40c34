package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import dev.sorcha.peer.wire.communication.PeerCommunicationGrpc;
import dev.sorcha.peer.wire.discovery.PeerDiscoveryGrpc;
import dev.sorcha.peer.wire.membership.PeerMembershipGrpc;
import dev.sorcha.peer.wire.tunnel.PeerCopiesGrpc;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The calls that the peer port serves if one end is a leaf. Whatever is not listed is refused, so a
 * new call is closed to leaves. The certificate decides, even if it is no longer valid.
 */
public final class LeafCalls {
  private static final Set<String> ALLOWED =
      Stream.of(
              PeerCommunicationGrpc.getStreamMethod(),
              PeerCopiesGrpc.getConfirmMethod(),
              PeerDiscoveryGrpc.getPingMethod(),
              PeerMembershipGrpc.getJoinMethod(),
              PeerMembershipGrpc.getRenewMethod(),
              PeerMembershipGrpc.getLocateMethod(),
              PeerMembershipGrpc.getRelayToAuthorityMethod(),
              PeerMembershipGrpc.getRefuseMethod())
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());

  /** Key under which a TLS session remembers whether its peer is a leaf. */
  private static final String IS_LEAF = "dev.sorcha.peer.leaf";

  private final boolean isSelfLeaf;

  public LeafCalls(boolean isSelfLeaf) {
    this.isSelfLeaf = isSelfLeaf;
  }

  /** Why a gRPC call is refused; empty if the usual rules decide. */
  Optional<Admission> refusal(SSLSession session, MethodDescriptor<?, ?> method)
      throws SSLPeerUnverifiedException {
    return refusal(session, ALLOWED.contains(method.getFullMethodName()));
  }

  private Optional<Admission> refusal(SSLSession session, boolean isAllowed)
      throws SSLPeerUnverifiedException {
    if (isSelfLeaf) {
      return refused("a leaf serves no calls: use the address of a full member");
    }
    return !isAllowed && isCallerLeaf(session)
        ? refused("a leaf may use only the gRPC stream, pings and the calls for its membership")
        : Optional.empty();
  }

  /** The same for REST, of which a leaf may use nothing. */
  public Optional<Admission> restRefusal(SSLSession session) throws SSLPeerUnverifiedException {
    return refusal(session, false);
  }

  private static Optional<Admission> refused(String detail) {
    return Optional.of(new Admission.Refused(Exclusion.WRONG_USAGE, detail));
  }

  /** Whether the other end of a connection has shown the certificate of a leaf. */
  public static boolean isToLeaf(SSLSession session) {
    try {
      return isCallerLeaf(session);
    } catch (SSLPeerUnverifiedException withoutCertificate) {
      return false;
    }
  }

  private static boolean isCallerLeaf(SSLSession session) throws SSLPeerUnverifiedException {
    if (session.getValue(IS_LEAF) instanceof Boolean known) {
      return known;
    }
    boolean isLeaf =
        PeerAuthorizer.chain(session).stream().limit(1).anyMatch(MemberCertificate::isLeaf);
    session.putValue(IS_LEAF, isLeaf);
    return isLeaf;
  }
}
