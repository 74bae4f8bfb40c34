package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.HOUR;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import dev.sorcha.peer.net.network.authority.Authority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invitations, their uses and their withdrawal, and one member per name. */
final class InvitingTest {

  @TempDir Path folder;
  private static final String REQUEST = "a".repeat(32);

  private VirtualNetwork network;
  private Node first;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private void assertRefused(Invitation invitation, String words) {
    assertThatThrownBy(() -> first.admit(invitation))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(words);
  }

  @Test
  void invitationWithSeveralUsesNumbersItsMembersAndThenEnds() throws Exception {
    Invitation site = first.invite("site", 3);
    for (int i = 0; i < 3; i++) {
      first.admit(site);
    }

    assertThat(first.presentNames()).containsExactly("first", "site-1", "site-2", "site-3");
    assertRefused(site, "3 nodes have used this invitation");
  }

  @Test
  void numbersSkipNamesThatAreTakenOrReserved() throws Exception {
    first.admit("site-1");
    Invitation reserved = first.invite("site-2", 1);
    Invitation site = first.invite("site", 2);

    first.admit(site);
    first.admit(site);
    first.admit(reserved);

    assertThat(first.presentNames())
        .containsExactly("first", "site-1", "site-3", "site-4", "site-2");
  }

  @Test
  void repeatedJoinUsesTheInvitationOnce() throws Exception {
    Invitation site = first.invite("site", 2);
    Node guest = first.admit(site);

    Issuer.Issued again = first.issuer().join(guest.key(), site.secret(), "");
    first.admit(site);

    assertThat(Authority.read(again.certificate()).name()).isEqualTo("site-1");
    assertThat(first.presentNames()).containsExactly("first", "site-1", "site-2");
  }

  @Test
  void newInvitationForANameReplacesTheMislaidOne() throws Exception {
    Invitation mislaid = first.invite("lab", 1);
    first.admit("lab");

    assertRefused(mislaid, "withdrawn");
    assertThatThrownBy(() -> first.invite("lab", 1)).hasMessageContaining("is a member already");
    first.issuer().remove("lab", "stolen");
    assertRefused(mislaid, "withdrawn");
  }

  @Test
  void nameIsCheckedAgainWhenTheGuestJoins() throws Exception {
    Path backup = first.backup();
    Node lab = first.admit("lab");
    exchange(first, lab);
    first.restore(backup);
    Invitation second = first.invite("lab", 1);

    exchange(first, lab);

    assertRefused(second, "another node has joined as 'lab'");
  }

  @Test
  void invitationCanBeWithdrawnByNameOrIdAndItsMembersStay() throws Exception {
    Invitation site = first.invite("site", 5);
    Invitation lab = first.invite("lab", 1);
    first.admit(site);

    first.issuer().withdraw("site", "test");
    first.issuer().withdraw(Invitation.hashOf(lab.secret()).substring(0, 8), "test");

    assertRefused(site, "withdrawn");
    assertRefused(lab, "withdrawn");
    assertThat(first.presentNames()).containsExactly("first", "site-1");
    assertThatThrownBy(() -> first.issuer().withdraw("site", "test"))
        .hasMessage("no open invitation is called 'site'");
  }

  @Test
  void removalWithdrawsTheInvitationThatTheMemberKnows() throws Exception {
    Invitation site = first.invite("site", 5);
    first.admit(site);

    first.issuer().remove("site-1", "stolen");

    assertRefused(site, "withdrawn");
  }

  @Test
  void expiredInvitationIsRefused() throws Exception {
    Invitation lab = first.invite("lab", 1);
    network.pass(HOUR);

    assertRefused(lab, "this invitation ended at");
  }

  @Test
  void memberThatJoinsUnderAnotherNameDoesNotReopenItsFirstInvitation() throws Exception {
    Invitation used = first.invite("lab", 1);
    Node lab = network.node();
    network.pass(Duration.ofSeconds(1));
    first.issuer().join(lab.key(), used.secret(), REQUEST);

    first.issuer().join(lab.key(), first.invite("office", 1).secret(), REQUEST);

    assertThat(first.presentNames()).containsExactly("first", "office");
    assertRefused(used, "withdrawn");
  }

  @Test
  void restoredAuthorityRefusesUsedAndWithdrawnInvitationsOnceItHasCaughtUp() throws Exception {
    Invitation used = first.invite("lab", 1);
    Invitation withdrawn = first.invite("spare", 1);
    Path backup = first.backup();
    Node lab = first.admit(used);
    first.issuer().withdraw("spare", "test");
    exchange(first, lab);

    first.restore(backup);
    // It meets the member, and adopts it, before the statements arrive.
    assertThat(first.accepts(lab.certificate())).isTrue();
    first.tick();
    exchange(first, lab);

    assertRefused(used, "another node has used this invitation");
    assertRefused(withdrawn, "withdrawn");
  }

  @Test
  void impossibleInvitationsAreRefusedAtOnce() {
    assertThatThrownBy(() -> first.invite("site", 0)).hasMessage("uses: 0 (expected: 1..1000)");
    assertThatThrownBy(() -> first.invite("site", 1_001)).hasMessageContaining("uses: 1001");
    assertThatThrownBy(() -> first.invite("a b", 1)).hasMessageContaining("member name: 'a b'");
    assertThatThrownBy(() -> first.invite("x".repeat(62), 2)).hasMessageContaining("member name");
    assertThat(first.roster().invitations()).isEmpty();
  }

  @Test
  void keyOfAMemberJoinsAgainOnlyWithTheSameRequestEvenAfterARestart() throws Exception {
    Invitation site = first.invite("site", 5);
    Invitation south = first.invite("south", 1);
    Node image = network.node();
    network.pass(Duration.ofSeconds(1));
    first.issuer().join(image.key(), site.secret(), REQUEST);
    first.start();

    for (Invitation invitation : List.of(site, south)) {
      for (String request : List.of("b".repeat(32), "")) {
        assertThatThrownBy(() -> first.issuer().join(image.key(), invitation.secret(), request))
            .hasMessageContaining("member 'site-1' has this node's key");
      }
    }
    Issuer.Issued again = first.issuer().join(image.key(), site.secret(), REQUEST);

    assertThat(Authority.read(again.certificate()).name()).isEqualTo("site-1");
    assertThat(first.presentNames()).containsExactly("first", "site-1");
  }
}
