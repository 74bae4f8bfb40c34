package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The network's key while it is open for one operation. Whatever it signs is on disk and on its way
 * to the other members when the method returns.
 */
final class Signer {

  /** The version of a guess, which loses to every statement that was made with knowledge. */
  static final long PROVISIONAL_VERSION = 1;

  /** The version of a founder's claim to be the authority, which loses to every take-over. */
  static final long FOUNDING_VERSION = 2;

  /** The root certificate is renewed this long before it ends, which leaves time for absentees. */
  private static final Duration ROOT_MARGIN = Duration.ofDays(365);

  private final MemberState state;
  private final ClockRules clock;
  private final Instant now;
  private Authority authority;

  Signer(MemberState state, AuthorityKey key, Instant now) throws IOException {
    this.state = state;
    state.followRoot();
    this.clock = new ClockRules(state, now);
    this.now = clock.dateOfStatements();
    this.authority = key.open(state.about().name(), state.root());
  }

  /** Whether a root certificate ends so soon that it would cut new certificates short. */
  static boolean isRootDue(X509Certificate root, Duration lifetime, Instant now) {
    Duration left = Duration.between(now, root.getNotAfter().toInstant());
    return left.compareTo(ROOT_MARGIN) < 0 || left.compareTo(lifetime.dividedBy(2)) < 0;
  }

  /** Returns this signer if its clock is good enough for certificates and invitations. */
  Signer forIssuing() throws IOException {
    clock.requirePlausible();
    return this;
  }

  /** Whether the root certificate must be renewed by the time that the clock really shows. */
  boolean mustRenewRoot() {
    return isRootDue(state.root(), state.about().lifetime(), clock.now());
  }

  Instant now() {
    return now;
  }

  void sign(List<? extends Claim> claims) throws IOException {
    if (!claims.isEmpty()) {
      authority.sign(state.statements(), claims);
    }
  }

  void sign(long version, Claim claim) throws IOException {
    authority.sign(state.statements(), version, claim);
  }

  /**
   * Issues a certificate for an admission, and signs the admission with the certificate's end. A
   * leaf stays one under any key, with its present rights.
   */
  X509Certificate certify(PublicKey key, Claim.Admission admission) throws IOException {
    Optional<LeafRights> leaf = state.roster().rightsOf(admission.member()).or(admission::leaf);
    X509Certificate certificate =
        authority.issue(
            key,
            admission.member(),
            admission.name(),
            Member.role(admission.readOnly(), leaf.isPresent()),
            leaf.isPresent() ? lifetimeForLeaf(admission.key()) : state.about().lifetime(),
            now);
    Claim.Admission renewed =
        leaf.map(admission::asLeaf)
            .orElse(admission)
            .renewed(certificate.getNotAfter().toInstant());
    // A member that asks again and again causes at most one statement per second.
    if (!state.roster().admissionOf(renewed.key()).equals(Optional.of(renewed))) {
      sign(List.of(renewed));
    }
    return certificate;
  }

  /**
   * A leaf that renews within the first tenth of its certificate's lifetime gets the same end
   * again. A new end is a statement, which every site must download.
   */
  private Duration lifetimeForLeaf(PeerId key) {
    Duration full = state.about().lifetime();
    Duration min = full.minus(full.dividedBy(10));
    return state
        .roster()
        .admissionOf(key)
        .map(last -> Duration.between(now, last.until()))
        .filter(left -> left.compareTo(min) > 0 && left.compareTo(full) < 0)
        .orElse(full);
  }

  /** Signs the removal or the replacement of a key. */
  Removal remove(PeerId key, String name, String reason, Instant at) throws IOException {
    Removal removal = authority.remove(key, name, reason, at);
    try {
      state.statements().addRemovals(List.of(removal));
    } catch (IOException unwritten) {
      throw new IOException(
          "the key of '%s' is now refused, but %s"
              .formatted(removal.name(), unwritten.getMessage()),
          unwritten);
    }
    return removal;
  }

  X509Certificate renewRoot() throws IOException {
    authority = authority.renewed(clock.now());
    sign(List.of(RootCertificates.claim(authority.certificate())));
    state.adoptRoot(authority.certificate());
    return state.root();
  }
}
