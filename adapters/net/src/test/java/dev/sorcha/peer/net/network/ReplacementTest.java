package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Invitations that give a member a new machine. */
final class ReplacementTest {
  private final VirtualNetwork network;
  private final Node first;

  ReplacementTest(@TempDir Path folder) throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private Invitation replace(String who) throws Exception {
    return first
        .issuer()
        .inviteReplacement(
            who, Duration.ofHours(1), List.of(PeerAddress.parse("127.0.0.1:1")), "ada");
  }

  private PeerId memberIdOf(Node node) {
    return first.roster().member(node.id()).orElseThrow().id();
  }

  @Test
  void replacementKeepsTheIdWhereasARemovalLosesIt() throws Exception {
    Node lost = first.admit("lab");
    Invitation invitation = replace("lab");
    assertThat(first.accepts(lost.certificate())).isFalse();

    Node next = first.start().admit(invitation);
    assertThat(first.accepts(next.certificate())).isTrue();
    assertThat(memberIdOf(next)).isEqualTo(lost.id());
    assertThat(next.roster().named("lab")).map(Roster.Member::id).containsExactly(lost.id());
    assertThat(first.roster().named("lab")).map(Roster.Member::key).containsExactly(next.id());
    assertThatThrownBy(() -> first.admit(invitation)).hasMessageContaining("has used");

    var _ = first.issuer().remove("lab", "");
    assertThat(first.accepts(next.certificate())).isFalse();
    assertThat(memberIdOf(first.admit("lab"))).isNotEqualTo(lost.id());
  }

  @Test
  void thiefLosesItsChangedKeyAndTheInvitationThatItFound() throws Exception {
    Invitation shared = first.invite("site", 5);
    Node thief = first.admit(shared);
    PeerId changed = thief.member.changeKey();
    assertThat(first.accepts(thief.start().certificate())).isTrue();

    Invitation invitation = replace("site-1");

    assertThat(first.accepts(thief.certificate())).isFalse();
    assertThatThrownBy(thief.member::changeKey).hasMessageContaining("removed");
    assertThatThrownBy(() -> first.admit(shared)).hasMessageContaining("withdrawn");
    PeerId next = first.admit(invitation).id();
    assertThat(first.roster().generationOf(next))
        .isGreaterThan(first.roster().generationOf(changed));
  }

  @Test
  void onlyTheNewestInvitationWorksAndItsRequestCanBeRepeated() throws Exception {
    Node lost = first.admit("lab");
    Invitation expired = replace("lab");
    network.pass(Duration.ofHours(2));
    Invitation superseded = replace("lab");
    Invitation newest = replace(lost.id().hex());

    assertThatThrownBy(() -> first.admit(expired)).hasMessageContaining("ended");
    assertThatThrownBy(() -> first.admit(superseded)).hasMessageContaining("withdrawn");
    Node next = first.admit(newest);
    assertThat(first.accepts(first.issuer().join(next.key(), newest.secret(), "").certificate()))
        .isTrue();
    assertThat(memberIdOf(next)).isEqualTo(lost.id());
  }

  @Test
  void authorityAndRemovedOrUnknownMembersCannotBeReplaced() throws Exception {
    Node lost = first.admit("lab");
    Invitation invitation = replace("lab");
    var _ = first.issuer().remove("lab", "");

    assertThatThrownBy(() -> first.admit(invitation)).hasMessageContaining("withdrawn");
    assertThatThrownBy(() -> replace(lost.id().hex())).hasMessageContaining("was removed");
    assertThatThrownBy(() -> replace("nobody")).hasMessageContaining("no member is called");
    assertThatThrownBy(() -> replace(first.id().hex())).hasMessageContaining("take-over");
  }

  @Test
  void lostFounderIsReplacedAfterATakeOver() throws Exception {
    Node second = first.admit("second");
    VirtualNetwork.exchange(first, second);
    second.takeOver(Files.readAllBytes(first.file("ca.key")));

    Node next =
        second.admit(
            second
                .issuer()
                .inviteReplacement(
                    first.id().hex(),
                    Duration.ofHours(1),
                    List.of(PeerAddress.parse("127.0.0.1:1")),
                    "ada"));

    assertThat(second.roster().member(next.id()).orElseThrow().id()).isEqualTo(first.id());
    assertThat(next.member.status().authority()).isEqualTo(second.id());
  }
}
