package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.PeerAddress;
import java.util.List;
import java.util.Optional;

/**
 * What a member tells another about the authority of their network. The receiver verifies the
 * signatures, and treats the address as a hint.
 *
 * @param statements signed statements that name the authority, its keys and the root certificate
 * @param removals signed removals of the keys that the authority has replaced
 * @param address where the answering member knows the authority
 * @param renews whether the answering member has the key, and so renews certificates itself
 */
public record AuthorityLocation(
    List<String> statements, List<String> removals, Optional<PeerAddress> address, boolean renews) {

  public AuthorityLocation {
    statements = List.copyOf(statements);
    removals = List.copyOf(removals);
  }
}
