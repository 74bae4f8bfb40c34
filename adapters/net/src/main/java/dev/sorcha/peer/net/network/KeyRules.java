package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.authority.Authority;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Decides which keys may be renewed or changed. */
record KeyRules(Roster roster) {

  /** The limit for the keys of one member, so that it cannot crowd out the removals of others. */
  static final int MAX_KEYS = 200;

  /** Refuses every key of a removed member. */
  void requireMember(PeerId key) throws RefusedException {
    refuse(roster.memberRemovalOf(key));
  }

  /** Refuses a key that was replaced, or whose member was removed. */
  void requireInForce(PeerId key) throws RefusedException {
    refuse(roster.removalOf(key));
  }

  private static void refuse(Optional<Removal> removal) throws RefusedException {
    if (removal.isPresent()) {
      throw new RefusedException("removed from the network at " + removal.get().at());
    }
  }

  /**
   * Refuses an expired certificate whose holder's removal may have been forgotten. A full set drops
   * its oldest removals, and it may hold a removal and a replacement for each key.
   */
  void requireRemembered(X509Certificate shown, Instant now) throws RefusedException {
    Instant end = shown.getNotAfter().toInstant();
    List<Removal> removals = now.isAfter(end) ? roster.removals() : List.of();
    if (removals.size() >= Members.MAX_REMOVED / 2
        && Authority.issuedAt(shown).isBefore(removals.getFirst().at())) {
      throw new RefusedException(
          "this certificate ended at %s, and the network no longer knows who was removed then: join with a new invitation"
              .formatted(end));
    }
  }

  /**
   * Refuses a request to join with a member's key, unless it comes from the machine that has joined
   * with it. Without a request ID, only the invitation tells machines apart.
   */
  static void requireSameMachine(Claim.Admission known, String secretHash, String requestId)
      throws RefusedException {
    boolean same =
        known.request().equals(requestId)
            && (!requestId.isEmpty() || known.invitation().equals(secretHash));
    if (!same) {
      throw new RefusedException(
          "member '%s' has this node's key, as happens when machines are made from one image: give this node a key of its own"
              .formatted(known.name()));
    }
  }

  /** Whether this change has been made already, and the next key is still in force. */
  boolean isRepeatedChange(PeerId key, PeerId next) {
    boolean made =
        roster.removalOf(key).flatMap(Removal::successor).equals(Optional.of(next))
            || roster.admissionOf(next).flatMap(Claim.Admission::replaces).equals(Optional.of(key));
    return made && roster.removalOf(next).isEmpty();
  }

  /** Refuses a change unless the next key is new and the member may have another. */
  void requireChangeable(PeerId key, PeerId next) throws RefusedException {
    if (roster.member(next).isPresent() || roster.removalOf(next).isPresent()) {
      throw new RefusedException("next key: it has been used in this network before");
    }
    if (roster.member(key).filter(one -> one.keys().size() >= MAX_KEYS).isPresent()) {
      throw new RefusedException(
          "this member has had " + MAX_KEYS + " keys: remove it, and invite it again");
    }
  }
}
