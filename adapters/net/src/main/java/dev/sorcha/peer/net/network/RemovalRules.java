package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides whom a removal means, and whether it is allowed.
 *
 * @param self the key of the node that would sign it
 */
record RemovalRules(Roster roster, PeerId self) {

  static void requireReason(String reason) throws RefusedException {
    if (reason.length() > Removal.MAX_REASON) {
      throw new RefusedException(
          "reason: " + reason.length() + " characters (expected: <= " + Removal.MAX_REASON + ")");
    }
    if (Removal.successorIn(reason.replace('\n', ' ')).isPresent()) {
      throw new RefusedException(
          "reason: 'replaced by' and a peer ID stands for a change of key (use other words)");
    }
  }

  /** The present key of the member with this name or ID, unless it cannot be removed. */
  PeerId keyToRemove(String who) throws RefusedException {
    PeerId key = keyOf(who);
    Optional<Removal> earlier = roster.memberRemovalOf(key);
    if (earlier.isPresent()) {
      throw new RefusedException("'" + who + "' was removed at " + earlier.get().at());
    }
    if (isSameMember(key, self)) {
      throw new RefusedException(
          "'"
              + who
              + "' has the authority's key and cannot remove itself: run 'sorcha-peer network"
              + " take-over --key FILE' on another member, and remove it there");
    }
    return key;
  }

  /** The member with this name or ID. */
  Roster.Member memberCalled(String who) throws RefusedException {
    return roster
        .member(keyOf(who))
        .orElseThrow(() -> new RefusedException("no member is called '" + who + "'"));
  }

  private PeerId keyOf(String who) throws RefusedException {
    List<Roster.Member> named = roster.named(who);
    if (named.size() > 1) {
      throw new RefusedException(
          "%d members are called '%s': remove one by its ID (%s)"
              .formatted(
                  named.size(),
                  who,
                  named.stream().map(one -> one.key().hex()).collect(Collectors.joining(", "))));
    }
    return named.stream()
        .findFirst()
        .map(Roster.Member::key)
        .or(() -> PeerId.named(who).map(this::presentKey))
        .orElseThrow(() -> new RefusedException("no member is called '" + who + "'"));
  }

  private boolean isSameMember(PeerId one, PeerId other) {
    return presentKey(one).equals(presentKey(other));
  }

  private PeerId presentKey(PeerId key) {
    return roster.member(key).map(Roster.Member::key).orElse(key);
  }
}
