package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.AuthorityLocation;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;

/**
 * How a member reaches other nodes of its network. The calls block, and throw an {@link
 * IOException} that names the address if they get no answer.
 */
public interface MemberClient {

  /** A peer that this node knows. */
  record Peer(PeerId id, Optional<PeerAddress> address, boolean linked) {}

  /**
   * A node to call.
   *
   * @param key the only key that may answer, whatever its certificate says; if empty, any peer that
   *     this node accepts may answer
   */
  record Target(PeerAddress address, Optional<PeerId> key) {}

  /** Returns the peers in this node's table. */
  List<Peer> peers();

  /** Returns the bootstrap addresses that the operator has configured. */
  List<PeerAddress> bootstrap();

  /**
   * Calls {@link Issuer#renew} on another node.
   *
   * @param next this node's next key; empty to keep the present one
   * @param admission this node's signed admission, which a restored authority may lack; or empty
   */
  Issuer.Issued renew(Target target, Optional<KeyPair> next, String admission)
      throws IOException, Issuer.RefusedException;

  /** Calls {@link LocalMember#locate} on another node. */
  AuthorityLocation locate(Target target) throws IOException, Issuer.RefusedException;

  /**
   * Calls {@link Issuer#renew} in a tunnel, over a link to the authority or to a member that is
   * linked to it.
   *
   * @return empty if there is no such link
   */
  default Optional<Issuer.Issued> renewOverLinks(PeerId authority, String admission)
      throws IOException, Issuer.RefusedException {
    return Optional.empty();
  }

  /** Whether a tunnel could reach a member. */
  default boolean isRelayed(PeerId member) {
    return false;
  }
}
