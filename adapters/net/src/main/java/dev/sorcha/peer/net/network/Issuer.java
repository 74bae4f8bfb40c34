package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.net.keys.PeerIds;
import java.io.IOException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Invites, admits, renews and removes the members of a private network. It decides from the signed
 * statements alone, so any member that has the key can do the job.
 *
 * <p>Every node with the key renews certificates, which changes nothing about who is a member. The
 * other operations are reserved for the authority, and for nodes whose configuration names the key.
 * All of them throw an {@link IOException} while the key is offline or wrong. Those that issue a
 * certificate or an invitation also do so while the clock is before the start of the root.
 */
public final class Issuer {

  /** The limit for the uses of one invitation. */
  public static final int MAX_USES = InvitationStatus.MAX_USES;

  private final MemberState state;
  private final AuthorityKey key;
  private final Adoptions adoptions;
  private final AuthorityTasks upkeep;
  private final RestoreMark restore;
  private final RestoreWait restoreWait;
  private final InstantSource clock;
  private final SecureRandom secrets;

  /** Identifies this run of the node; empty until it first changes rights. */
  private String run = "";

  /**
   * The same leaves before and after a change of their rights.
   *
   * @param wider the open invitations for such leaves that still grant more
   */
  public record ChangedRights(
      List<Roster.Member> before, List<Roster.Member> after, List<Roster.Invitation> wider) {}

  /** A request that is refused. The message is for the one who asked, and names the remedy. */
  public static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
      super(message);
    }
  }

  /**
   * A certificate for a member.
   *
   * @param removals all signed removals
   * @param statements the member's admission, so that it outlives this node's disk, and the
   *     statements about the authority
   */
  public record Issued(
      X509Certificate certificate,
      X509Certificate root,
      List<String> removals,
      List<String> statements) {
    public Issued {
      removals = List.copyOf(removals);
      statements = List.copyOf(statements);
    }
  }

  Issuer(
      MemberState state,
      AuthorityKey key,
      Adoptions adoptions,
      AuthorityTasks upkeep,
      RestoreMark restore,
      RestoreWait restoreWait,
      InstantSource clock,
      SecureRandom secrets) {
    this.state = state;
    this.key = key;
    this.adoptions = adoptions;
    this.upkeep = upkeep;
    this.restore = restore;
    this.restoreWait = restoreWait;
    this.clock = clock;
    this.secrets = secrets;
  }

  /** Opens the key, and brings the statements up to date before anything is decided from them. */
  private Signer signer() throws IOException {
    Signer signer = new Signer(state, key, clock.instant());
    upkeep.run(signer);
    return signer;
  }

  private Signer asAuthority() throws IOException, RefusedException {
    requireNotRemoved();
    if (!upkeep.issues()) {
      throw notTheAuthority(
          "run the command there, or if that node is lost, run 'sorcha-peer network take-over --key"
              + " FILE' here");
    }
    return signer();
  }

  private Signer forInviting() throws IOException, RefusedException {
    Signer signer = asAuthority().forIssuing();
    restoreWait.review();
    List<String> awaited = restoreWait.awaited();
    if (!awaited.isEmpty()) {
      throw new RefusedException(
          ("this node was restored, and may not know every name that is taken: start another full"
                  + " member, such as '%s', and try again when it has linked; if none will return,"
                  + " run 'sorcha-peer network confirm-restore' on this machine")
              .formatted(awaited.getFirst()));
    }
    return signer;
  }

  private void requireNotRemoved() throws RefusedException {
    if (state.isRemoved(state.self())) {
      throw new RefusedException("this node was removed from the network");
    }
  }

  private RefusedException notTheAuthority(String remedy) {
    PeerId authority = state.authority();
    return new RefusedException(
        "the network's authority is %s, not this node: %s"
            .formatted(
                state
                    .roster()
                    .member(authority)
                    .map(one -> "'" + one.name() + "'")
                    .orElse(authority.shortHex()),
                remedy));
  }

  /** Whether this node invites, admits and removes members when it has the key. */
  boolean issues() {
    return upkeep.issues();
  }

  /** Signs whatever is due without a request, if the key is here. */
  synchronized void maintain() throws IOException {
    if (upkeep.isDue(new ClockRules(state, clock.instant()).dateOfStatements())
        && key.isPresent()
        && !state.isRemoved(state.self())) {
      var _ = signer();
    }
  }

  /**
   * Treats the invitations as after a restore, because this node has forgotten a part of its past.
   */
  public synchronized void onRolledBack() throws IOException {
    restoreWait.begin();
    restore.renew(state.roster(), clock.instant());
  }

  /**
   * Makes this node the authority. A key that is not the network's changes nothing.
   *
   * @param keyFile the content of {@code ca.key}, which is stored as it is; empty if that file is
   *     in place
   * @param passphrase decrypts the key until the node stops; empty to use the node's own
   * @param addresses where members can reach this node
   */
  public synchronized void takeOver(byte[] keyFile, char[] passphrase, List<PeerAddress> addresses)
      throws IOException, RefusedException {
    requireNotRemoved();
    if (state.isLeaf()) {
      throw new RefusedException(
          "a leaf cannot be the authority: run the command on a full member");
    }
    key.install(state.about().name(), state.root(), keyFile, passphrase);
    Signer signer = signer();
    if (!upkeep.issues()) {
      // They name the key of a node that no longer admits anybody.
      InvitationRules rules = new InvitationRules(state.roster(), signer.now());
      signer.sign(rules.withdrawals(rules.unsettled(), InvitationRules.BY_TAKE_OVER));
    }
    upkeep.takeOver(signer, addresses);
    upkeep.run(signer);
  }

  /** Renews the root certificate for ten years. Members adopt it without a new invitation. */
  public synchronized X509Certificate renewRoot() throws IOException, RefusedException {
    return asAuthority().renewRoot();
  }

  /**
   * Makes an invitation. One for a single node replaces any open one for the same name.
   *
   * @param uses how many nodes may join; several are called NAME-1, NAME-2 and so on
   */
  public synchronized Invitation invite(
      String name,
      boolean readOnly,
      int uses,
      Duration valid,
      List<PeerAddress> addresses,
      String by)
      throws IOException, RefusedException {
    return invite(name, readOnly, Optional.empty(), uses, valid, addresses, by);
  }

  private Invitation invite(
      String name,
      boolean readOnly,
      Optional<LeafRights> leaf,
      int uses,
      Duration valid,
      List<PeerAddress> addresses,
      String by)
      throws IOException, RefusedException {
    Signer signer = forInviting();
    Instant now = signer.now();
    InvitationRules rules = new InvitationRules(state.roster(), now);
    rules.requirePossible(name, uses);
    if (leaf.isPresent()) {
      var _ = LeafRules.forName(leaf.get(), rules.lastName(name, uses));
    }
    String secret = newSecret();
    restore.recordInvitation(Invitation.hashOf(secret), rules);
    List<Claim> claims =
        new ArrayList<>(rules.withdrawals(uses == 1 ? rules.reserving(name) : List.of(), by));
    claims.add(
        new Claim.Invitation(
            Invitation.hashOf(secret), name, readOnly, uses, now, now.plus(valid), by, leaf));
    signer.sign(claims);
    return new Invitation(state.about().name(), state.self(), secret, addresses, leaf.isPresent());
  }

  /** Makes an invitation for leaves, in the same way as for other members. */
  public synchronized Invitation inviteLeaves(
      String name,
      LeafRights rights,
      int uses,
      Duration valid,
      List<PeerAddress> addresses,
      String by)
      throws IOException, RefusedException {
    return invite(name, false, Optional.of(rights), uses, valid, addresses, by);
  }

  /**
   * Changes the rights of leaves. If the change is refused for one, it is made for none.
   *
   * @param who a name, a peer ID, or the beginning of names followed by a star
   */
  public synchronized ChangedRights changeRights(String who, RightsEdit edit)
      throws IOException, RefusedException {
    Signer signer = asAuthority();
    if (run.isEmpty()) {
      run = newSecret();
    }
    LeafRules before = new LeafRules(state.roster());
    List<Roster.Member> leaves = before.select(who);
    List<Claim> claims = new ArrayList<>();
    for (Roster.Member leaf : leaves) {
      claims.addAll(before.change(leaf, edit, run, signer.now()));
    }
    signer.sign(claims);
    Roster after = state.roster();
    return new ChangedRights(
        leaves,
        leaves.stream().map(leaf -> after.member(leaf.id()).orElse(leaf)).toList(),
        new LeafRules(after).widerInvitations(who, signer.now()));
  }

  private String newSecret() {
    byte[] random = new byte[16];
    secrets.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  /**
   * Retires all keys of a member, and makes the invitation with which one node continues it. Open
   * invitations that the old machine may know are withdrawn.
   *
   * @param who a name, or the peer ID of any key
   */
  public synchronized Invitation inviteReplacement(
      String who, Duration valid, List<PeerAddress> addresses, String by)
      throws IOException, RefusedException {
    Signer signer = forInviting();
    Instant now = signer.now();
    Roster roster = state.roster();
    Roster.Member member = new RemovalRules(roster, state.self()).memberCalled(who);
    ReplacementRules.requireReplaceable(member, List.of(state.self(), state.authority()));
    InvitationRules rules = new InvitationRules(roster, now);
    rules.requireRoom();
    String secret = newSecret();
    String hash = Invitation.hashOf(secret);
    restore.recordInvitation(hash, rules);
    Invitation invitation =
        new Invitation(state.about().name(), state.self(), secret, addresses, member.isLeaf());
    List<Claim> claims = new ArrayList<>(rules.withdrawals(rules.concerning(member), by));
    claims.add(
        new Claim.Invitation(
            hash, member.name(), member.readOnly(), 1, now, now.plus(valid), by, member.leaf()));
    signer.sign(claims);
    List<PeerId> keys = new ReplacementRules(roster).keysInForce(member);
    // A repeated invitation finds no key in force, but still needs its tie to the member.
    retire(signer, keys.isEmpty() ? List.of(member.key()) : keys, member.name(), hash);
    return invitation;
  }

  private static void retire(Signer signer, List<PeerId> keys, String name, String secretHash)
      throws IOException {
    String reason = Removal.replacedBy(ReplacementRules.placeholderOf(secretHash));
    for (PeerId old : keys) {
      var _ = signer.remove(old, name, reason, signer.now());
    }
  }

  /**
   * Withdraws open invitations. Members that have joined with them stay.
   *
   * @param nameOrId a name, or at least six digits of the hash of a secret
   * @return the invitations as they are now
   */
  public synchronized List<Roster.Invitation> withdraw(String nameOrId, String by)
      throws IOException, RefusedException {
    Signer signer = asAuthority();
    InvitationRules rules = new InvitationRules(state.roster(), signer.now());
    List<Roster.Invitation> found = rules.find(nameOrId);
    signer.sign(rules.withdrawals(found, by));
    return found.stream()
        .flatMap(one -> state.roster().invitation(one.terms().secretHash()).stream())
        .toList();
  }

  /**
   * Admits a node with an invitation. The same node may repeat its request, because the response
   * may have been lost.
   *
   * @param joining the public key that the node proved in its TLS handshake
   * @param requestId see {@link JoinRequestId}; empty if the node sends none
   */
  public synchronized Issued join(PublicKey joining, String secret, String requestId)
      throws IOException, RefusedException {
    if (!requestId.isEmpty() && !JoinRequestId.isValid(requestId)) {
      throw new RefusedException("request_id: malformed (expected: 32 hex digits)");
    }
    if (!upkeep.issues()) {
      throw new RefusedException(
          "this node is not the network's authority: ask for a new invitation");
    }
    String hash = Invitation.hashOf(secret);
    // An outsider can neither make this node read its key nor learn where the key is.
    if (upkeep.preview(clock.instant()).invitation(hash).isEmpty()) {
      throw unknownInvitation();
    }
    Signer signer = signer().forIssuing();
    withdrawIfDistrusted(signer, hash);
    Roster roster = state.roster();
    PeerId peer = PeerIds.of(joining);
    Roster.Invitation invitation = roster.invitation(hash).orElseThrow(Issuer::unknownInvitation);
    if (roster.removalOf(peer).isPresent()) {
      throw new RefusedException(
          "this node's key was removed from the network: delete node.key and node.crt in its data"
              + " folder to join with a new one");
    }
    Optional<Claim.Admission> known = roster.admissionOf(peer);
    if (known.isPresent()) {
      KeyRules.requireSameMachine(known.get(), hash, requestId);
    }
    if (known.filter(one -> one.invitation().equals(hash)).isPresent()) {
      return issued(signer.certify(joining, known.get()));
    }
    InvitationRules rules = new InvitationRules(roster, signer.now());
    ReplacementRules replacements = new ReplacementRules(roster);
    Optional<Roster.Member> replaced = replacements.replacedWith(invitation);
    if (replaced.isPresent()) {
      rules.requireOpen(invitation);
      Claim.Admission next =
          replacements.admission(replaced.get(), peer, invitation.terms(), signer.now(), requestId);
      retire(signer, replacements.keysInForce(replaced.get()), next.name(), hash);
      return issued(signer.certify(joining, next));
    }
    new LeafRules(roster).requireUnusedKey(peer, invitation.terms());
    Claim.Admission admission =
        new Claim.Admission(
            peer,
            known.map(Claim.Admission::member).orElse(peer),
            rules.nextName(invitation),
            invitation.terms().readOnly(),
            known.map(Claim.Admission::joined).orElse(signer.now()),
            invitation.terms().by(),
            hash,
            known.flatMap(Claim.Admission::replaces),
            signer.now(),
            requestId,
            Optional.empty());
    Optional<LeafRights> leaf = invitation.terms().leaf();
    if (leaf.isPresent()) {
      admission = admission.asLeaf(LeafRules.forName(leaf.get(), admission.name()));
    }
    // The new admission supersedes the only record that an earlier invitation was used.
    List<Roster.Invitation> spent =
        known.flatMap(one -> roster.invitation(one.invitation())).stream()
            .filter(one -> one.terms().uses() == 1)
            .toList();
    signer.sign(rules.withdrawals(spent, invitation.terms().by()));
    return issued(signer.certify(joining, admission));
  }

  /**
   * A guest calls the node that made its invitation. This check therefore needs no date, and also
   * holds if the clock was behind at the restore.
   */
  private void withdrawIfDistrusted(Signer signer, String secretHash) throws IOException {
    Roster roster = state.roster();
    List<Roster.Invitation> distrusted =
        roster.invitation(secretHash).filter(restore::distrusts).stream().toList();
    signer.sign(
        new InvitationRules(roster, signer.now())
            .withdrawals(distrusted, InvitationRules.BY_RESTORE));
  }

  private static RefusedException unknownInvitation() {
    return new RefusedException("this invitation is unknown or was withdrawn");
  }

  /**
   * Renews the certificate of a member that is not removed, however long ago it has expired. A
   * change of key retires the present key at once, and may be repeated if the response was lost.
   *
   * @param shown the certificate whose key the member proved in its TLS handshake
   * @param next the member's next key, which it has proved to hold; the present one to keep it
   * @param signedAdmission the member's copy of its admission, or empty
   */
  public synchronized Issued renew(X509Certificate shown, PublicKey next, String signedAdmission)
      throws IOException, RefusedException {
    return renew(shown, next, signedAdmission, /* mayChangeRetiredKey= */ false);
  }

  private Issued renew(
      X509Certificate shown, PublicKey next, String signedAdmission, boolean mayChangeRetiredKey)
      throws IOException, RefusedException {
    PeerId peer = PeerIds.of(shown);
    PeerId successor = PeerIds.of(next);
    if (!adoptions.isKnown(shown)) {
      throw noCertificate();
    }
    new KeyRules(state.roster()).requireMember(peer);
    requireNotRemoved();
    if (!upkeep.issues() && !(peer.equals(successor) && key.isPresent())) {
      throw notTheAuthority("ask that node for the certificate");
    }
    state.learn(List.of(signedAdmission));
    Signer signer = signer().forIssuing();
    Claim.Admission admission = admissionOf(shown, signer);
    KeyRules rules = new KeyRules(state.roster());
    rules.requireRemembered(shown, signer.now());
    if (successor.equals(peer)) {
      rules.requireInForce(peer);
      return issued(signer.certify(next, admission));
    }
    if (!rules.isRepeatedChange(peer, successor)) {
      if (!mayChangeRetiredKey) {
        rules.requireInForce(peer);
      }
      rules.requireChangeable(peer, successor);
      // The replacement comes first, because it is what lets the member repeat its request.
      var _ = signer.remove(peer, admission.name(), Removal.replacedBy(successor), signer.now());
    }
    return issued(signer.certify(next, admission.succeededBy(successor)));
  }

  /**
   * Renews this node's own certificate. It may change a retired key that a restore has brought
   * back, because its right to do so comes from the network's key.
   */
  synchronized Issued renewOwn(PublicKey next) throws IOException, RefusedException {
    return renew(state.certificate(), next, "", /* mayChangeRetiredKey= */ true);
  }

  /** The admission of a certificate's key. A valid certificate without one is adopted. */
  private Claim.Admission admissionOf(X509Certificate shown, Signer signer)
      throws IOException, RefusedException {
    Optional<Claim.Admission> signed = adoptions.signed(PeerIds.of(shown));
    if (signed.isPresent()) {
      return signed.get();
    }
    Claim.Admission implied = adoptions.impliedBy(shown).orElseThrow(this::noCertificate);
    adoptions.adopt(signer, implied);
    return implied;
  }

  private RefusedException noCertificate() {
    return new RefusedException(
        "this node has no certificate of network '%s': join with an invitation"
            .formatted(state.about().name()));
  }

  private Issued issued(X509Certificate certificate) {
    Roster roster = state.roster();
    return new Issued(
        certificate,
        state.root(),
        Statement.removalsIn(state.statements().all()).stream().map(Removal::signed).toList(),
        Stream.concat(
                state.signed(roster.admissionOf(PeerIds.of(certificate))).stream(),
                state.authorityStatements().stream())
            .toList());
  }

  /**
   * Removes a member with all its keys, and withdraws the open invitations whose secret it may
   * know.
   *
   * @param who a name, or the peer ID of any key. An ID need not be known, because a member that is
   *     switched off may have lost its admission with the founder
   */
  public synchronized Removal remove(String who, String reason)
      throws IOException, RefusedException {
    Signer signer = asAuthority();
    RemovalRules.requireReason(reason);
    Roster roster = state.roster();
    PeerId peer = new RemovalRules(roster, state.self()).keyToRemove(who);
    String name = roster.member(peer).map(Roster.Member::name).orElse("unknown");
    Removal removal = signer.remove(peer, name, reason, signer.now());
    InvitationRules invitations = new InvitationRules(roster, signer.now());
    signer.sign(invitations.withdrawals(invitations.reserving(name), AuthorityTasks.BY_REMOVAL));
    upkeep.run(signer);
    return removal;
  }
}
