package dev.sorcha.peer.core.members;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.members.SampleStatements.admission;
import static dev.sorcha.peer.core.members.SampleStatements.key;
import static dev.sorcha.peer.core.members.SampleStatements.removal;
import static dev.sorcha.peer.core.members.SampleStatements.replacement;
import static dev.sorcha.peer.core.members.SampleStatements.statement;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RosterTest {

  private static final PeerId FIRST = key(5);
  private static final PeerId SECOND = key(2);
  private static final PeerId OTHER = key(9);

  private final StatementSet set = new StatementSet();

  private Roster with(Statement... statements) {
    set.addAll(List.of(statements));
    return Roster.of(set);
  }

  @Test
  void keyChangeRetiresOnlyTheOldKey() {
    Roster roster =
        with(
            admission(1, FIRST, FIRST, "lab"),
            admission(2, SECOND, FIRST, "lab"),
            replacement(FIRST, SECOND));

    assertThat(roster.members()).hasSize(1);
    Roster.Member member = roster.member(SECOND).orElseThrow();
    assertThat(member.id()).isEqualTo(FIRST);
    assertThat(member.key()).isEqualTo(SECOND);
    assertThat(member.isRemoved()).isFalse();
    assertThat(roster.removalOf(FIRST)).isPresent();
    assertThat(roster.removalOf(SECOND)).isEmpty();
  }

  @Test
  void removalOfTheNewKeyCoversAnOldOneThatWasNeverRetired() {
    Roster roster =
        with(
            admission(1, FIRST, FIRST, "lab"),
            admission(2, SECOND, FIRST, "lab"),
            admission(3, OTHER, OTHER, "office"),
            removal(SECOND));

    assertThat(roster.removalOf(FIRST)).isPresent();
    assertThat(roster.keysWithoutRemoval()).containsExactly(FIRST);
    assertThat(roster.removalOf(OTHER)).isEmpty();
  }

  @Test
  void removalWinsOverAKeyChangeInAnotherPartition() {
    Roster roster =
        with(
            admission(1, FIRST, FIRST, "lab"),
            replacement(FIRST, SECOND),
            admission(900, SECOND, FIRST, "lab"),
            removal(FIRST));

    assertThat(roster.member(SECOND).orElseThrow().isRemoved()).isTrue();
    assertThat(roster.named("lab")).isEmpty();
  }

  @Test
  void joiningAgainUnderAnotherIdDoesNotFreeARemovedKey() {
    Roster roster =
        with(
            admission(1, SECOND, FIRST, "lab"),
            removal(FIRST),
            admission(9, SECOND, SECOND, "new"));

    assertThat(roster.removalOf(SECOND)).isPresent();
  }

  @Test
  void replacementByAnEarlierReleaseConnectsTwoAdoptedKeys() {
    Roster roster =
        with(
            admission(1, FIRST, FIRST, "lab"),
            admission(2, SECOND, SECOND, "lab"),
            replacement(FIRST, SECOND));

    assertThat(roster.members()).singleElement().extracting(Roster.Member::key).isEqualTo(SECOND);
    assertThat(duplicateNames(roster)).isEmpty();
  }

  @Test
  void nameIsADuplicateUntilOneOfItsMembersIsRemoved() {
    Roster roster = with(admission(1, FIRST, FIRST, "lab"), admission(1, OTHER, OTHER, "lab"));

    assertThat(duplicateNames(roster)).containsExactly("lab");
    assertThat(duplicateNames(with(removal(OTHER)))).isEmpty();
  }

  @Test
  void invitationCountsMembersAndNotKeys() {
    Roster roster =
        with(invitation(1), admission(2, FIRST, FIRST, "lab"), admission(3, SECOND, FIRST, "lab"));
    assertThat(isOpen(roster)).isTrue();

    assertThat(isOpen(with(admission(4, OTHER, OTHER, "office")))).isFalse();
    assertThat(isOpen(with(removal(OTHER)))).isFalse();
  }

  @Test
  void withdrawalWinsOverALaterVersionOfItsInvitation() {
    assertThat(isOpen(with(invitation(9)))).isTrue();

    assertThat(isOpen(with(statement(2, new Claim.Withdrawal("secret", START, "admin")))))
        .isFalse();
  }

  private static Statement invitation(long version) {
    return statement(
        version,
        new Claim.Invitation(
            "secret", "lab", false, 2, START, START.plusSeconds(60), "admin", Optional.empty()));
  }

  private static boolean isOpen(Roster roster) {
    return roster.invitation("secret").orElseThrow().isOpen(START);
  }

  /** Returns the names that several present members have. */
  private static List<String> duplicateNames(Roster roster) {
    return roster.members().stream()
        .map(Roster.Member::name)
        .filter(name -> roster.named(name).size() > 1)
        .distinct()
        .toList();
  }

  @Test
  void keyThatWasReplacedTwiceLeavesTwoValidKeysUntilTheMemberIsRemoved() {
    Roster changed =
        with(
            admission(1, FIRST, FIRST, "lab"),
            replacement(FIRST, SECOND),
            admission(2, SECOND, FIRST, "lab"));
    assertThat(changed.validKeysOf(changed.members().getFirst())).containsExactly(SECOND);

    Roster forked = with(replacement(FIRST, OTHER), admission(2, OTHER, FIRST, "lab"));
    assertThat(forked.validKeysOf(forked.members().getFirst())).containsExactly(SECOND, OTHER);

    Roster removed = with(removal(SECOND));
    assertThat(removed.validKeysOf(removed.members().getFirst())).isEmpty();
  }

  @Test
  void keyThatIsKnownOnlyFromItsCertificateIsNotOlderThanTheKnownKeys() {
    var adopted =
        new Claim.Admission(OTHER, FIRST, "lab", false, START, "", "", Optional.empty(), START);
    Roster early =
        with(admission(1, FIRST, FIRST, "lab"), replacement(FIRST, SECOND), statement(2, adopted));

    assertThat(early.generationOf(OTHER)).isEqualTo(early.generationOf(SECOND)).isEqualTo(1);
    assertThat(with(replacement(SECOND, OTHER)).generationOf(OTHER)).isEqualTo(2);
  }
}
