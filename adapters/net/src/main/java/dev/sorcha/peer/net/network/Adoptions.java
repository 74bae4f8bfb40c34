package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.MemberIds;
import dev.sorcha.peer.net.network.upgrade.Register;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Members that have shown a valid certificate but have no admission, because the register is not
 * migrated yet or because the admission was lost with the authority. Every member lists them, and
 * the authority signs admissions for them. It is thread-safe.
 */
final class Adoptions {

  /** The name of a lost founder whose certificate this node has never seen. */
  private static final String UNSEEN_FOUNDER = "former-authority";

  /** The limit for waiting admissions, which is the most members that a register has. */
  private static final int MAX_WAITING = 10_000;

  private final MemberState state;

  /** Guarded by this. */
  private final LinkedHashMap<PeerId, Claim.Admission> waiting = new LinkedHashMap<>();

  Adoptions(MemberState state) {
    this.state = state;
  }

  /** An admission that lets the operator see and remove a founder that left no statements. */
  static Claim.Admission unseenFounder(PeerId key, Instant now) {
    return new Claim.Admission(key, key, UNSEEN_FOUNDER, false, now, "", "", Optional.empty(), now);
  }

  /** The signed admission of a key, unless it only stands in for an unseen founder. */
  Optional<Claim.Admission> signed(PeerId key) {
    return state
        .roster()
        .admissionOf(key)
        .filter(one -> !(one.isAdopted() && one.name().equals(UNSEEN_FOUNDER)));
  }

  /** Whether the key of a certificate is or was a member's. */
  boolean isKnown(X509Certificate certificate) {
    return state.roster().admissionOf(PeerIds.of(certificate)).isPresent()
        || KeyFiles.hasSigned(state.root(), certificate);
  }

  /** The admission that a certificate implies; empty unless it is one of this network. */
  Optional<Claim.Admission> impliedBy(X509Certificate certificate) {
    if (!KeyFiles.hasSigned(state.root(), certificate)) {
      return Optional.empty();
    }
    Member member;
    try {
      member = Authority.read(certificate);
    } catch (IOException notAMember) {
      return Optional.empty();
    }
    if (member.isLeaf()) {
      // Its rights are only in its admission, which it brings along itself.
      return Optional.empty();
    }
    PeerId key = PeerIds.of(certificate);
    return Optional.of(
        new Claim.Admission(
            key,
            MemberIds.of(certificate).orElseGet(() -> firstKey(key)),
            member.name(),
            member.readOnly(),
            Authority.issuedAt(certificate),
            "",
            "",
            Optional.empty(),
            member.until()));
  }

  private PeerId firstKey(PeerId key) {
    Roster roster = state.roster();
    Map<PeerId, PeerId> previous = new HashMap<>();
    roster.removals().forEach(one -> one.successor().ifPresent(to -> previous.put(to, one.peer())));
    return roster.member(key).map(Roster.Member::id).orElse(Register.firstKey(key, previous));
  }

  /** Notes the certificate of a peer. It costs one look-up if the peer has an admission. */
  void onCertificate(X509Certificate certificate) {
    PeerId key = PeerIds.of(certificate);
    if (signed(key).isEmpty() && !isWaiting(key, certificate.getNotAfter().toInstant())) {
      impliedBy(certificate).ifPresent(this::add);
    }
  }

  private synchronized boolean isWaiting(PeerId key, Instant until) {
    Claim.Admission known = waiting.get(key);
    return known != null && !known.until().isBefore(until);
  }

  private synchronized void add(Claim.Admission admission) {
    waiting.merge(admission.key(), admission, (known, next) -> known.renewed(next.until()));
    if (waiting.size() > MAX_WAITING) {
      waiting.pollFirstEntry();
    }
  }

  /** The admissions that nobody has signed yet. */
  synchronized List<Claim.Admission> unsigned() {
    waiting.keySet().removeIf(key -> signed(key).isPresent());
    return List.copyOf(waiting.values());
  }

  /** Signs an admission so that it loses to the original one, which may still arrive. */
  void adopt(Signer signer, Claim.Admission admission) throws IOException {
    boolean hasStandIn = state.roster().admissionOf(admission.key()).isPresent();
    signer.sign(Signer.PROVISIONAL_VERSION + (hasStandIn ? 1 : 0), admission);
  }
}
