package dev.sorcha.peer.node.lifetime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What must hold after any history. */
record MemberPromises(Members members, MemberLedger ledger, Operators operators) {

  /** Linked honest nodes hold the same statements, and none has a link to a key it must refuse. */
  void checkLinks() {
    for (Member machine : members.running()) {
      for (Member other : machine.hostile ? List.<Member>of() : members.peersOf(machine)) {
        MemberRun node = machine.node();
        MemberRun peer = other.node();
        assertThat(ledger.mustRefuse(node, peer.machine))
            .as("%s has a link to %s although it holds its removal", node.machine, peer.machine)
            .isFalse();
        if (!peer.machine.hostile && !hasTwin(node) && !hasTwin(peer)) {
          assertThat(node.statements.all())
              .as("the statements of %s and %s, which are linked", node.machine, peer.machine)
              .isEqualTo(peer.statements.all());
        }
      }
    }
  }

  /** A node uses one link per peer ID, so of two machines with one key only one gets its frames. */
  private boolean hasTwin(MemberRun node) {
    return members.running().stream().filter(it -> it.node().id().equals(node.id())).count() > 1;
  }

  /** Starts and connects every machine that still has a disk, and checks the whole network. */
  void connectAndCheckAll() throws IOException, RefusedException {
    members.note("all machines are started and connected");
    members.faults.recoverAll();
    members.faults.move(members.world.nodes, 0);
    for (Member machine : members.machines) {
      if (!machine.isRunning() && !machine.destroyed) {
        members.start(machine);
      }
    }
    List<Member> removed = new ArrayList<>(refusedByAnyMember());
    Member authority = ensureAuthority();
    removed.removeIf(this::isReportedAsFork);
    checkAll(authority, removed);

    members.note("every certificate becomes due");
    members.pass(Duration.ofDays(61));
    Instant due = members.instant();
    settle();
    for (Member machine : present()) {
      assertThat(machine.node().certificate().getNotAfter().toInstant())
          .as("%s renews (%s)", machine, machine.node().member.status().renewalProblem())
          .isAfter(due.plus(Duration.ofDays(89)));
    }

    members.note(authority + " admits one more machine and removes it again");
    Member last = operators.join(operators.invite(authority, "last", 1));
    settle();
    checkAll(authority, removed);
    last.hostile = true;
    operators.remove(authority, "last");
    members.run(Duration.ofSeconds(1));
    checkLinks();
    checkAll(authority, List.of(last));
    members.auditTransactions();
  }

  /**
   * An authority that has not heard of a change of key may change the old key again, for a thief.
   * Nobody can tell the two holders apart, so every member must show both keys to its operator.
   */
  private boolean isReportedAsFork(Member machine) {
    PeerId key = machine.node().id();
    return present().stream()
        .map(it -> it.node().member.roster())
        .map(roster -> roster.member(key).map(roster::validKeysOf).orElse(List.of()))
        .allMatch(keys -> keys.size() > 1 && keys.contains(key));
  }

  private List<Member> present() {
    return members.machines.stream().filter(ledger::mustBeMember).toList();
  }

  private List<Member> refusedByAnyMember() {
    return members.running().stream()
        .filter(one -> !ledger.mustBeMember(one))
        .filter(one -> present().stream().anyMatch(it -> ledger.mustRefuse(it.node(), one)))
        .toList();
  }

  /** One round lets key holders renew, one the other members, and one links those. */
  private void settle() throws IOException {
    for (int round = 0; round < 3; round++) {
      members.pass(Duration.ofHours(1));
      members.settle();
    }
    checkLinks();
  }

  /**
   * Takes the authority over only if it is no longer on a member's machine, as the runbook says.
   */
  private Member ensureAuthority() throws IOException, RefusedException {
    settle();
    for (int attempt = 0; attempt < 3; attempt++) {
      Optional<Member> acting =
          present().stream().filter(MemberPromises::actsAsAuthority).findFirst();
      Member authority = acting.orElseGet(() -> present().getFirst());
      if (acting.isEmpty()) {
        members.note(authority + " takes over, because no member is the authority");
        operators.takeOver(authority);
        settle();
      }
      if (actsAsAuthority(authority) && helpStranded(authority)) {
        settle();
      }
      // A member that was cut off may have brought news of a later authority that is gone.
      acting = present().stream().filter(MemberPromises::actsAsAuthority).findFirst();
      if (acting.isPresent()
          && present().stream().allMatch(it -> it.node().hasValidCertificate())) {
        return acting.get();
      }
    }
    throw new AssertionError(
        "members cannot renew: "
            + present().stream().map(it -> it + " " + it.node().member.status()).toList());
  }

  private static boolean actsAsAuthority(Member machine) {
    return machine.node().member.status().issues()
        && Files.exists(machine.dataDir().resolve("network/ca.key"));
  }

  /**
   * Gives the authority's address to each member that peers refuse and that knows no address of a
   * working member, as the runbook says. Nothing but an operator can help those.
   */
  private boolean helpStranded(Member authority) throws IOException {
    List<Member> stranded =
        present().stream()
            .filter(one -> !isAccepted(one, authority))
            .filter(one ->
                present().stream()
                    .filter(other -> isAccepted(other, authority))
                    .noneMatch(other -> knows(one, other.address())))
            .toList();
    for (Member machine : stranded) {
      members.note(machine + " knows no working member, and is given the address of " + authority);
      machine.bootstrap = List.of(authority.address());
      members.restart(machine);
    }
    return !stranded.isEmpty();
  }

  /** Whether the machine's certificate is valid and its key has not been replaced. */
  private static boolean isAccepted(Member machine, Member authority) {
    MemberRun node = machine.node();
    return node.hasValidCertificate()
        && authority.node().member.roster().removalOf(node.id()).isEmpty();
  }

  private static boolean knows(Member machine, PeerAddress address) {
    return machine.node().network.about().addresses().contains(address)
        || Folders.read(machine.dataDir().resolve("network/contacts")).contains(address.toString());
  }

  private void checkAll(Member authority, List<Member> removed) throws IOException {
    // Each node also lists keys that only it has seen, if their admission was lost with an
    // authority.
    Roster agreed = authority.node().statements.roster();
    for (Member machine : present()) {
      MemberRun node = machine.node();
      Roster roster = node.statements.roster();
      assertThat(roster.members()).as("the list of %s", machine).isEqualTo(agreed.members());
      assertThat(roster.invitations())
          .as("the invitations of %s", machine)
          .isEqualTo(agreed.invitations());
      assertThat(node.member.status().issues())
          .as("%s issues", machine)
          .isEqualTo(machine.equals(authority));
      // Two key holders may each have renewed the root, and either certificate will do.
      assertThat(node.network.authority().getNotAfter().toInstant())
          .as("the end of the root certificate of %s", machine)
          .isAfter(members.instant().plus(Duration.ofDays(300)));
      assertThat(agreed.member(node.id()).filter(one -> !one.isRemoved()).map(Roster.Member::id))
          .as("the member ID under which %s is listed as present", machine)
          .contains(machine.id);
      List<Member> peers = members.peersOf(machine);
      assertThat(present().stream().filter(one -> !one.equals(machine) && !peers.contains(one)))
          .as("the members to which %s has no link", machine)
          .isEmpty();
      assertThat(peers.stream().filter(removed::contains))
          .as("the removed machines to which %s has a link", machine)
          .isEmpty();
    }
    for (Member machine : removed) {
      X509Certificate shown = machine.node().certificate();
      assertThatThrownBy(
              () -> authority.node().member.issuer().renew(shown, shown.getPublicKey(), ""),
              "the authority renews the removed %s",
              machine)
          .isInstanceOf(RefusedException.class);
    }
  }
}
