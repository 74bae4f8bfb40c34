package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.sorcha.peer.base.facts.InvitationStatus;
import dev.sorcha.peer.base.facts.MemberRow;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.members.StatementSet;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RosterViewTest {

  private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
  private static final PeerId A = new PeerId("a".repeat(64));
  private static final PeerId B = new PeerId("b".repeat(64));
  private static final PeerId ALMOST_A = new PeerId("a".repeat(9) + "0".repeat(55));

  private final StatementSet statements = new StatementSet();

  private void state(Claim claim) {
    statements.addAll(List.of(new Statement(statements.nextVersion(), claim, claim.toString())));
  }

  private void admit(PeerId key, PeerId member, String name, String invitation) {
    Optional<PeerId> replaces = Optional.of(member).filter(first -> !first.equals(key));
    state(new Claim.Admission(key, member, name, false, NOW, "ada", invitation, replaces, NOW));
  }

  private void remove(PeerId key, String reason) {
    statements.addAll(List.of(Statement.of(new Removal(key, "lab", reason, NOW, key + reason))));
  }

  private String invite(String digit, String name, int uses, int validSeconds) {
    String hash = digit.repeat(64);
    state(
        new Claim.Invitation(
            hash, name, false, uses, NOW, NOW.plusSeconds(validSeconds), "ada", Optional.empty()));
    return hash;
  }

  private RosterView view() {
    return new RosterView("acme", Roster.of(statements));
  }

  @Test
  void removedMemberIsListedOnceUnderItsNewestKeyBesideItsReplacedKey() {
    admit(A, A, "lab", "");
    admit(B, A, "lab", "");
    remove(A, Removal.replacedBy(B));
    remove(B, "stolen");

    assertThat(view().members())
        .extracting(MemberRow::id, MemberRow::reason)
        .containsExactly(tuple(B, "stolen"), tuple(A, Removal.replacedBy(B)));
    assertThat(view().roster().currentNames()).isEmpty();
  }

  @Test
  void removalByAFounderOfAnEarlierVersionIsListedWithoutAnAdmission() {
    remove(A, "stolen");

    assertThat(view().members()).extracting(MemberRow::id).containsExactly(A);
  }

  @Test
  void beginningOfAnIdIsCompletedUnlessItIsShortAmbiguousOrAName() throws Exception {
    admit(A, A, "lab", "");
    admit(ALMOST_A, ALMOST_A, "bbbbbbbb", "");
    admit(B, B, "shop", "");

    assertThat(view().completeId("a".repeat(10))).isEqualTo(A.hex());
    assertThat(view().completeId("bbbbbbb")).isEqualTo("bbbbbbb");
    assertThat(view().completeId("bbbbbbbb")).isEqualTo("bbbbbbbb");
    assertThatThrownBy(() -> view().completeId("a".repeat(8))).hasMessageContaining("2 members");
  }

  @Test
  void invitationIsOpenUntilItIsUsedUpExpiresOrIsWithdrawn() {
    admit(A, A, "site-1", invite("1", "site", 2, 60));
    admit(B, B, "lab", invite("2", "lab", 1, 60));
    invite("3", "late", 1, 5);
    state(new Claim.Withdrawal(invite("4", "lost", 1, 60), NOW.plusSeconds(1), "ada"));

    List<InvitationStatus> invitations = view().invitations(NOW.plusSeconds(10));

    assertThat(invitations)
        .map(guest -> guest.state().word())
        .containsExactly("open", "used", "expired", "withdrawn");
    assertThat(invitations.getLast().until()).isEqualTo(NOW.plusSeconds(1));
  }
}
