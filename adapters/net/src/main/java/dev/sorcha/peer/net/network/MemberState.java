package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import dev.sorcha.peer.net.network.authority.StatementStore;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a running member knows: its certificate, the root certificate, the statements and who the
 * authority is. Every change is on disk before the listener hears of it. It is thread-safe.
 */
final class MemberState {

  /** The inviter of a member that admitted itself. */
  static final String SELF_ADMITTED = "authority key";

  private final PrivateNetwork network;
  private final StatementStore statements;
  private final MemberListener listener;
  private final PeerId self;
  private final boolean isLeaf;
  private volatile X509Certificate root;
  private volatile X509Certificate certificate;

  /** The last root statement that was examined. Guarded by this. */
  private Optional<Claim.Root> examinedRoot = Optional.empty();

  MemberState(PrivateNetwork network, StatementStore statements, MemberListener listener)
      throws IOException {
    this.network = network;
    this.statements = statements;
    this.listener = listener;
    this.root = network.authority();
    this.certificate = network.own().getFirst();
    this.self = PeerIds.of(certificate);
    this.isLeaf = MemberCertificate.isLeaf(certificate);
  }

  PrivateNetwork.About about() {
    return network.about();
  }

  StatementStore statements() {
    return statements;
  }

  Roster roster() {
    return statements.roster();
  }

  PeerId self() {
    return self;
  }

  X509Certificate root() {
    return root;
  }

  X509Certificate certificate() {
    return certificate;
  }

  /** The member ID that belongs to a key, as far as this node knows. */
  PeerId memberId(PeerId key) {
    return roster().member(key).map(Roster.Member::id).orElse(key);
  }

  /**
   * The present key of the authority. Without a statement it is the node that this one joined at,
   * because the founder has not migrated its register yet.
   */
  PeerId authority() {
    Roster roster = roster();
    PeerId key =
        roster
            .authority()
            .map(one -> roster.member(one.member()).map(Roster.Member::key).orElse(one.member()))
            .orElse(about().issuer());
    Set<PeerId> visited = new HashSet<>();
    while (visited.add(key)) {
      key = roster.removalOf(key).flatMap(Removal::successor).orElse(key);
    }
    return key;
  }

  boolean isLeaf() {
    return isLeaf;
  }

  boolean isAuthority() {
    PeerId authority = authority();
    return authority.equals(self) || memberId(authority).equals(memberId(self));
  }

  boolean isRemoved(PeerId key) {
    return roster().memberRemovalOf(key).isPresent();
  }

  /** The admission of a key, if its node admitted itself. */
  Optional<Claim.Admission> selfAdmission(PeerId key) {
    return roster().admissionOf(key).filter(one -> one.invitedBy().equals(SELF_ADMITTED));
  }

  /** Returns the signed statement with this claim. */
  Optional<String> signed(Optional<? extends Claim> claim) {
    return claim.flatMap(one -> statements.about(one.subject())).map(Statement::signed);
  }

  /** The signed statements that tell a member where to renew, and the renewed root certificate. */
  List<String> authorityStatements() {
    Roster roster = roster();
    return Stream.of(
            roster.authority(), roster.admissionOf(authority()), roster.root(), selfAdmission(self))
        .flatMap(claim -> signed(claim).stream())
        .toList();
  }

  /** Keeps those of the statements and removals that are signed with the network's key. */
  void learn(List<String> signed) throws IOException {
    statements.add(signed.stream().flatMap(one -> statements.verified(one).stream()).toList());
  }

  /** Adopts a renewed root certificate from the statements, if there is one. */
  synchronized void followRoot() throws IOException {
    Optional<Claim.Root> claim = roster().root();
    if (!claim.equals(examinedRoot)) {
      Optional<X509Certificate> renewed = claim.flatMap(RootCertificates::of);
      if (renewed.isPresent()) {
        adoptRoot(renewed.get());
      }
      examinedRoot = claim;
    }
  }

  /** Adopts a root certificate if it is the present one with a later end. */
  synchronized void adoptRoot(X509Certificate candidate) throws IOException {
    if (RootCertificates.isRenewal(root, candidate)) {
      network.rootRenewed(candidate);
      root = candidate;
      listener.onRoot(candidate);
    }
  }

  /** Replaces this node's certificate with one that the caller has verified. */
  synchronized void install(X509Certificate renewed) throws IOException {
    X509Certificate before = certificate;
    network.renewed(List.of(renewed));
    certificate = renewed;
    listener.onCertificate(before, renewed);
  }

  /**
   * Writes a new authority, or its new key, into the network's description. The addresses stay
   * unless another member has taken over and has named its own. They also stay if they belong to a
   * node of a cluster, which has the key and may be the only one that can be reached.
   */
  synchronized void followAuthority() throws IOException {
    PeerId authority = authority();
    PeerId before = about().issuer();
    if (!authority.equals(before)) {
      List<PeerAddress> named =
          memberId(before).equals(memberId(authority)) || selfAdmission(before).isPresent()
              ? List.of()
              : roster().authority().map(Claim.Authority::addresses).orElse(List.of());
      network.moveAuthority(authority, named.isEmpty() ? about().addresses() : named);
      listener.onAuthority(before, authority);
    }
  }

  /** Changes the addresses at which this node first looks for the authority and other members. */
  synchronized void moveAddresses(List<PeerAddress> addresses) throws IOException {
    PeerId authority = about().issuer();
    network.moveAuthority(authority, addresses);
    listener.onAuthority(authority, authority);
  }
}
