package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.members.StatementSet;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.upgrade.Register;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * What a node with the network's key signs without being asked. Each step signs only what the
 * statements lack, so it can be repeated after an interruption, a restore or a merge. The {@link
 * Issuer} calls it under its lock.
 */
final class AuthorityTasks {

  /** Names the cause in the withdrawals that follow from a removal. */
  static final String BY_REMOVAL = "network remove";

  private final MemberState state;
  private final AuthorityKey key;
  private final Adoptions adoptions;
  private final RestoreMark restore;

  /** The register, until it is migrated. */
  private volatile Optional<Register> register;

  AuthorityTasks(
      MemberState state,
      AuthorityKey key,
      Adoptions adoptions,
      Optional<Register> register,
      RestoreMark restore) {
    this.state = state;
    this.key = key;
    this.adoptions = adoptions;
    this.register = register;
    this.restore = restore;
  }

  /** Whether this node invites, admits and removes members. */
  boolean issues() {
    return (key.isConfigured() || state.isAuthority())
        && !state.isLeaf()
        && !state.isRemoved(state.self());
  }

  /** Whether {@link #run} has anything to sign. */
  boolean isDue(Instant now) {
    return register.isPresent()
        || (issues()
            && (isRootDue(now)
                || isVacant()
                || !adoptions.unsigned().isEmpty()
                || !new InvitationRules(state.roster(), now).knownToRemoved().isEmpty()
                || !restore.toWithdraw(new InvitationRules(state.roster(), now)).isEmpty()
                || !lostKeys().isEmpty()
                || !predecessors().isEmpty()));
  }

  void run(Signer signer) throws IOException {
    migrate(signer);
    if (signer.mustRenewRoot()) {
      var _ = signer.renewRoot();
    }
    if (!issues()) {
      return;
    }
    InvitationRules restored = new InvitationRules(state.roster(), signer.now());
    signer.sign(restored.withdrawals(restore.toWithdraw(restored), InvitationRules.BY_RESTORE));
    for (Claim.Admission admission : adoptions.unsigned()) {
      adoptions.adopt(signer, admission);
    }
    for (Roster.Member earlier : predecessors()) {
      var _ =
          signer.remove(
              earlier.key(), earlier.name(), Removal.replacedBy(state.self()), signer.now());
    }
    succeedLostKeys(signer);
    if (state.roster().authority().isEmpty()) {
      signer.sign(Signer.FOUNDING_VERSION, claim(state.about().addresses(), List.of(), signer));
    } else if (isVacant()) {
      takeOver(signer, List.of());
    }
    InvitationRules invitations = new InvitationRules(state.roster(), signer.now());
    signer.sign(invitations.withdrawals(invitations.knownToRemoved(), BY_REMOVAL));
  }

  private boolean isRootDue(Instant now) {
    return Signer.isRootDue(state.root(), state.about().lifetime(), now);
  }

  private boolean isVacant() {
    return state.roster().authority().isEmpty() || state.isRemoved(state.authority());
  }

  private void migrate(Signer signer) throws IOException {
    if (register.isEmpty()) {
      return;
    }
    // Removals come first, so that an interruption never leaves a removed member admitted.
    for (Removal removal : register.get().missingRemovals(state.roster())) {
      var _ = signer.remove(removal.peer(), removal.name(), removal.reason(), removal.at());
    }
    signer.sign(register.get().missingClaims(state.roster(), signer.now()));
    register = Optional.empty();
  }

  /**
   * The members that this node continues: they admitted themselves under its name before it did, as
   * a pod has that then lost its volume.
   */
  private List<Roster.Member> predecessors() {
    Roster roster = state.roster();
    Optional<Claim.Admission> own = state.selfAdmission(state.self());
    if (!key.isConfigured() || own.isEmpty() || roster.removalOf(state.self()).isPresent()) {
      return List.of();
    }
    return roster.named(own.get().name()).stream()
        .filter(other -> !other.keys().contains(state.self()))
        .filter(other ->
            state
                .selfAdmission(other.key())
                .filter(theirs -> theirs.joined().isBefore(own.get().joined()))
                .isPresent())
        .toList();
  }

  /**
   * The valid keys to which this member changed before it changed to the present one, and which a
   * restore made it forget. Later ones do not count, or two running copies would retire each other.
   */
  private List<PeerId> lostKeys() {
    Roster roster = state.roster();
    List<PeerId> valid = roster.member(state.self()).map(roster::validKeysOf).orElse(List.of());
    if (valid.size() < 2 || !valid.contains(state.self())) {
      return List.of();
    }
    Map<PeerId, Instant> introduced = new HashMap<>();
    for (Removal change : Statement.removalsIn(state.statements().all())) {
      change
          .successor()
          .ifPresent(next ->
              introduced.merge(next, change.at(), BinaryOperator.minBy(Instant::compareTo)));
    }
    Instant own = introduced.getOrDefault(state.self(), Instant.MIN);
    return valid.stream().filter(it -> introduced.getOrDefault(it, own).isBefore(own)).toList();
  }

  /** Retires the lost keys, and makes the messages of the present key win over theirs. */
  private void succeedLostKeys(Signer signer) throws IOException {
    for (PeerId lost : lostKeys()) {
      Roster roster = state.roster();
      Claim.Admission own = roster.admissionOf(state.self()).orElseThrow();
      // The admission comes first, because nothing is due any more once the key is retired.
      if (roster.generationOf(lost) >= roster.generationOf(own.key())) {
        signer.sign(List.of(own.replacing(lost)));
      }
      var _ = signer.remove(lost, own.name(), Removal.replacedBy(own.key()), signer.now());
    }
  }

  /** Makes this node the authority. */
  void takeOver(Signer signer, List<PeerAddress> addresses) throws IOException {
    PeerId before = state.authority();
    Optional<Claim.Authority> known = state.roster().authority();
    for (Claim.Admission admission : adoptions.unsigned()) {
      adoptions.adopt(signer, admission);
    }
    if (known.isEmpty() && state.roster().member(before).isEmpty()) {
      signer.sign(Signer.PROVISIONAL_VERSION, Adoptions.unseenFounder(before, signer.now()));
    }
    List<PeerId> former =
        Stream.concat(
                Stream.of(state.memberId(before)),
                known.stream().flatMap(one -> one.former().stream()))
            .filter(one -> !one.equals(state.memberId(state.self())) && !state.isRemoved(one))
            .distinct()
            .toList();
    long version = Math.max(state.statements().nextVersion(), Signer.FOUNDING_VERSION + 1);
    signer.sign(version, claim(addresses, former, signer));
    // Members call the key with the newest admission, and a partition can leave a member with two.
    signer.sign(
        state.roster().admissionOf(state.self()).stream().filter(one -> !one.isAdopted()).toList());
    state.followAuthority();
  }

  private Claim.Authority claim(List<PeerAddress> addresses, List<PeerId> former, Signer signer) {
    return new Claim.Authority(state.memberId(state.self()), addresses, signer.now(), former);
  }

  /** The roster as it will be once the register is migrated and all certificates are adopted. */
  Roster preview(Instant now) {
    Roster roster = state.roster();
    List<Statement> unsigned = new ArrayList<>();
    adoptions.unsigned().forEach(one -> unsigned.add(unsigned(Signer.FOUNDING_VERSION, one)));
    register.ifPresent(old -> {
      long version = state.statements().nextVersion() + Signer.FOUNDING_VERSION;
      old.missingClaims(roster, now).forEach(one -> unsigned.add(unsigned(version, one)));
      old.missingRemovals(roster).forEach(one -> unsigned.add(Statement.of(one)));
    });
    if (unsigned.isEmpty()) {
      return roster;
    }
    StatementSet all = new StatementSet();
    var _ = all.addAll(state.statements().all());
    var _ = all.addAll(unsigned);
    return Roster.of(all);
  }

  private static Statement unsigned(long version, Claim claim) {
    return new Statement(version, claim, "");
  }
}
