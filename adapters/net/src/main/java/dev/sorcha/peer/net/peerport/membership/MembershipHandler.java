package dev.sorcha.peer.net.peerport.membership;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Issues the certificates of a private network. The calls block. */
public interface MembershipHandler {

  /** The handler of a node outside of private networks. */
  MembershipHandler NONE =
      new MembershipHandler() {
        @Override
        public Membership join(PublicKey key, String secret, String requestId)
            throws RefusedException {
          throw new RefusedException(
              "this node does not issue certificates: ask the node that invited you");
        }

        @Override
        public Membership renew(X509Certificate shown, PublicKey next, String admission)
            throws RefusedException {
          throw new RefusedException("this node does not issue certificates");
        }
      };

  /**
   * A place in a private network.
   *
   * @param open whether the network still accepts peers without a certificate
   * @param authority certificate of the authority
   * @param certificate certificate of the member
   * @param removals signed removals
   * @param statements the member's signed admission, and the statements about the authority
   * @param lifetime of certificates
   */
  record Membership(
      String network,
      boolean open,
      X509Certificate authority,
      X509Certificate certificate,
      List<String> removals,
      List<String> statements,
      Duration lifetime) {
    public Membership {
      removals = List.copyOf(removals);
      statements = List.copyOf(statements);
    }

    /** The removals and the other statements. */
    public List<String> signed() {
      return Stream.concat(removals.stream(), statements.stream()).toList();
    }
  }

  /** The authority refuses; the message is for the one who asks. */
  final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
      super(message);
    }
  }

  /** Exchanges an invitation's secret for a certificate of this key. */
  Membership join(PublicKey key, String secret, String requestId)
      throws RefusedException, IOException;

  /**
   * Renews a certificate, possibly for the member's next key.
   *
   * @param admission the member's copy of its signed admission, or empty
   */
  Membership renew(X509Certificate shown, PublicKey next, String admission)
      throws RefusedException, IOException;

  /** Tells the holder of a certificate which node is the authority. */
  default AuthorityLocation locate(X509Certificate shown) throws RefusedException, IOException {
    throw new RefusedException("this node belongs to no private network");
  }

  /** Returns the authority of this node's private network, to which it relays guests. */
  default Optional<PeerId> authority() {
    return Optional.empty();
  }
}
