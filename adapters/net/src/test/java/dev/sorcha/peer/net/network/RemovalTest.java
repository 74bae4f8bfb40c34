package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.LIFETIME;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of key, and removals that cover every key of a member. */
final class RemovalTest {

  @TempDir Path folder;
  private VirtualNetwork network;
  private Node first;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private static void loseResponses(Node node) {
    node.response =
        _ -> {
          throw new IOException("connection reset");
        };
  }

  @Test
  void removalOnAFailingDiskStillEndsTheInvitationThatTheMemberKnows() throws Exception {
    Invitation invitation = first.invite("site", 5);
    first.admit(invitation);
    Files.delete(first.file("statements"));
    Files.createDirectory(first.file("statements"));
    assertThatThrownBy(() -> first.issuer().remove("site-1", "stolen"))
        .hasMessageContainingAll("is now refused", "cannot be written");
    Files.delete(first.file("statements"));

    assertThatThrownBy(() -> first.admit(invitation)).hasMessageContaining("withdrawn");
  }

  @Test
  void changeOfKeyKeepsTheMemberAndRetiresTheOldKeyAtOnce() throws Exception {
    Node lab = first.admit("lab");
    X509Certificate old = lab.certificate();
    assertThat(first.accepts(old)).isTrue();

    PeerId next = lab.member.changeKey();

    assertThat(first.accepts(old)).isFalse();
    lab.start();
    assertThat(lab.id()).isEqualTo(next);
    assertThat(first.accepts(lab.certificate())).isTrue();
    assertThat(first.roster().named("lab")).map(Roster.Member::key).containsExactly(next);
  }

  @Test
  void changeOfKeyWhoseResponseWasLostIsFinishedAfterARestart() throws Exception {
    Node lab = first.admit("lab");
    loseResponses(lab);
    assertThatThrownBy(lab.member::changeKey).hasMessageContaining("connection reset");
    lab.response = issued -> issued;

    lab.start().tick();

    assertThat(lab.restartWanted).isTrue();
    assertThat(first.accepts(lab.start().certificate())).isTrue();
    assertThat(first.roster().named("lab").getFirst().keys()).hasSize(2);
  }

  @Test
  void changeOfKeyThatNeverReachedTheAuthorityDoesNotHappenLater() throws Exception {
    Node lab = first.admit("lab");
    PeerId key = lab.id();
    first.up = false;
    assertThatThrownBy(lab.member::changeKey).hasMessageContaining("no answer");
    first.up = true;

    lab.tick();

    assertThat(lab.restartWanted).isFalse();
    assertThat(lab.start().id()).isEqualTo(key);
    assertThat(first.accepts(lab.certificate())).isTrue();
  }

  @Test
  void replacedKeyCanOnlyRepeatItsRequest() throws Exception {
    X509Certificate old = first.admit("lab").certificate();
    PublicKey next = KeyFiles.newKey().getPublic();
    first.issuer().renew(old, next, "");

    assertThat(first.issuer().renew(old, next, "").certificate().getPublicKey()).isEqualTo(next);
    for (PublicKey other : List.of(old.getPublicKey(), KeyFiles.newKey().getPublic())) {
      assertThatThrownBy(() -> first.issuer().renew(old, other, ""))
          .hasMessageContaining("removed from the network");
    }
    first.issuer().remove("lab", "stolen");
    assertThatThrownBy(() -> first.issuer().renew(old, next, ""))
        .hasMessageContaining("removed from the network");
  }

  @Test
  void memberCannotChangeToTheKeyOfAnother() throws Exception {
    Node lab = first.admit("lab");
    Node office = first.admit("office");

    assertThatThrownBy(() -> first.issuer().renew(lab.certificate(), office.key(), ""))
        .hasMessageContaining("used in this network before");
  }

  @Test
  void removalCoversTheOldAndThePreparedKey() throws Exception {
    X509Certificate old = first.admit("lab").certificate();
    X509Certificate prepared =
        first.issuer().renew(old, KeyFiles.newKey().getPublic(), "").certificate();
    assertThat(first.accepts(prepared)).isTrue();

    first.issuer().remove(PeerIds.of(old).hex(), "stolen");

    assertThat(first.accepts(old)).isFalse();
    assertThat(first.accepts(prepared)).isFalse();
    assertThat(first.network().statements().roster().removals())
        .map(Removal::peer)
        .containsExactlyInAnyOrder(PeerIds.of(old), PeerIds.of(prepared));
  }

  @Test
  void restoredAuthorityRefusesAMemberThatWasRemovedAfterTheBackup() throws Exception {
    Node laptop = first.admit("laptop");
    Node office = first.admit("office");
    Path backup = first.backup();
    first.issuer().remove("laptop", "stolen");
    exchange(first, office);

    first.restore(backup);
    exchange(first, office);

    assertThat(first.presentNames()).containsExactly("first", "office");
    assertThatThrownBy(laptop.member::changeKey).hasMessageContaining("removed from the network");
  }

  @Test
  void keyThatARestoredAuthorityGaveARemovedMemberIsRemovedOnceItHasCaughtUp() throws Exception {
    Node laptop = first.admit("laptop");
    Node office = first.admit("office");
    Path backup = first.backup();
    first.issuer().remove("laptop", "stolen");
    exchange(first, office);
    first.restore(backup);
    PeerId next = laptop.member.changeKey();
    assertThat(first.accepts(laptop.start().certificate())).isTrue();

    exchange(first, office);

    assertThat(first.accepts(laptop.certificate())).isFalse();
    assertThat(office.network().statements().roster().removalOf(next))
        .map(Removal::reason)
        .contains("stolen");
  }

  @Test
  void restoredAuthorityListsRenewsAndRemovesAMemberThatJoinedAfterTheBackup() throws Exception {
    Path backup = first.backup();
    Node laptop = first.admit("laptop");
    first.restore(backup);

    assertThat(first.accepts(laptop.certificate())).isTrue();

    assertThat(first.presentNames()).containsExactly("first", "laptop");
    network.pass(Duration.ofDays(61));
    laptop.tick();
    assertThat(laptop.member.status().certificateUntil())
        .isEqualTo(network.clock.instant().plus(LIFETIME));
    first.issuer().remove("laptop", "stolen");
    assertThat(first.accepts(laptop.certificate())).isFalse();
  }

  @Test
  void memberThatNoStatementNamesCanBeRemovedByItsId() throws Exception {
    Path backup = first.backup();
    Node laptop = first.admit("laptop");
    first.restore(backup);

    assertThatThrownBy(() -> first.issuer().remove("laptop", "")).hasMessageContaining("no member");
    first.issuer().remove(laptop.id().hex(), "stolen");

    assertThat(first.accepts(laptop.certificate())).isFalse();
  }

  @Test
  void reasonThatLooksLikeAChangeOfKeyIsRefused() throws Exception {
    first.admit("lab");

    assertThatThrownBy(() -> first.issuer().remove("lab", "replaced by " + first.id()))
        .hasMessageContaining("use other words");
    assertThatThrownBy(() -> first.issuer().remove("first", ""))
        .hasMessageContaining("cannot remove itself");
    assertThat(first.presentNames()).containsExactly("first", "lab");
  }
}
