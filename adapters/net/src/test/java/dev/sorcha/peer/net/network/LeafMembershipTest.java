package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.RightsEdit;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How leaves join, renew, change their keys and get other rights. */
final class LeafMembershipTest {
  private static final LeafRights RIGHTS = LeafRights.parse("to.{name}.*", "sales");

  private final VirtualNetwork network;
  private final Node hub;

  LeafMembershipTest(@TempDir Path folder) throws Exception {
    network = new VirtualNetwork(folder);
    hub = network.founder("");
  }

  private Invitation invite(String name, int uses) throws Exception {
    return hub.issuer()
        .inviteLeaves(name, RIGHTS, uses, VirtualNetwork.HOUR, List.of(hub.address), "ada");
  }

  private void assertIsLeaf(Node node, LeafRights rights) throws Exception {
    assertThat(node.network().member().role()).isEqualTo("leaf");
    assertThat(node.certificate().getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
    assertThat(hub.accepts(node.certificate())).isTrue();
    assertThat(node.start().roster().rightsOf(node.id())).contains(rights);
    assertThat(hub.roster().rightsOf(node.id())).contains(rights);
  }

  @Test
  void eachLeafOfAnInvitationGetsTheTopicsOfItsName() throws Exception {
    Invitation invitation = Invitation.parse(invite("shop", 2).text());

    assertThat(invitation.isForLeaf()).isTrue();
    assertIsLeaf(hub.admit(invitation), LeafRights.parse("to.shop-1.*", "sales"));
    assertIsLeaf(hub.admit(invitation), LeafRights.parse("to.shop-2.*", "sales"));
    assertThatThrownBy(() -> invite("shop-1.a", 1)).hasMessageContaining("no dot");
  }

  @Test
  void numberOfARemovedLeafIsNotGivenOutAgain() throws Exception {
    hub.admit(invite("shop", 2));
    hub.issuer().remove("shop-1", "closed");

    assertIsLeaf(hub.admit(invite("shop", 2)), RIGHTS.forName("shop-2"));
  }

  @Test
  void changedRightsOutlastARenewalANewKeyAndANewMachine() throws Exception {
    Node shop = hub.admit(invite("shop", 1));
    hub.issuer().changeRights("sh*", RightsEdit.to(LeafRights.parse("", "stock.{name}")));
    var changed = new LeafRights(List.of(), List.of("stock.shop"), List.of("sales"));

    network.pass(Duration.ofDays(100));
    hub.tick();
    shop.tick();
    assertIsLeaf(shop, changed);
    shop.member.changeKey();
    assertIsLeaf(shop.start(), changed);
    Invitation next =
        hub.issuer().inviteReplacement("shop", VirtualNetwork.HOUR, List.of(hub.address), "ada");
    assertThat(next.isForLeaf()).isTrue();
    assertThat(hub.store.about("invitation/" + Invitation.hashOf(next.secret()))).isEmpty();
    assertIsLeaf(hub.admit(next), changed);
    assertThat(hub.accepts(shop.certificate())).isFalse();
  }

  @Test
  void authorityThatLostTheAdmissionRenewsOnlyWithTheLeafsCopy() throws Exception {
    Path backup = hub.backup();
    Node shop = hub.admit(invite("shop", 1));
    hub.restore(backup);
    assertThat(hub.accepts(shop.certificate())).isTrue();
    hub.tick();

    assertThat(hub.presentNames()).containsExactly("first");
    assertThatThrownBy(() -> hub.issuer().renew(shop.certificate(), shop.key(), ""))
        .isInstanceOf(Issuer.RefusedException.class);
    network.pass(Duration.ofDays(70));
    shop.tick();
    assertIsLeaf(shop, RIGHTS.forName("shop"));
  }

  @Test
  void keyCannotJoinAgainToBecomeALeafOrToStopBeingOne() throws Exception {
    String request = "a".repeat(32);
    PublicKey leaf = network.node().key();
    PublicKey full = network.node().key();
    hub.issuer().join(leaf, invite("shop", 1).secret(), request);
    hub.issuer().join(full, hub.invite("lab", 1).secret(), request);

    assertThatThrownBy(() -> hub.issuer().join(leaf, hub.invite("a", 1).secret(), request))
        .hasMessageContaining("needs a new key");
    assertThatThrownBy(() -> hub.issuer().join(full, invite("b", 1).secret(), request))
        .hasMessageContaining("needs a new key");
    assertThat(
            hub.accepts(
                hub.issuer().join(full, hub.invite("c", 1).secret(), request).certificate()))
        .isTrue();
  }

  @Test
  void leafCannotBeTheAuthorityEvenWithItsKey() throws Exception {
    Node shop = hub.admit(invite("shop", 1));

    assertThatThrownBy(() -> shop.takeOver(Files.readAllBytes(hub.file("ca.key"))))
        .hasMessageContaining("a leaf cannot be the authority");
    shop.configuredKey = Optional.of(hub.file("ca.key"));
    assertThat(shop.start().member.status().issues()).isFalse();
    assertThatThrownBy(() -> hub.issuer().changeRights("first", RightsEdit.to(RIGHTS)))
        .hasMessageContaining("no leaf is called");
  }

  @Test
  void longestRightsFitAnAdmissionAndLongerOnesAreRefused() throws Exception {
    Node shop = hub.admit(invite("s".repeat(63), 1));
    List<String> many = IntStream.range(10, 42).mapToObj(i -> i + "x".repeat(121)).toList();
    var longest = new LeafRights(many, List.of("sales"));
    hub.issuer().changeRights("*", RightsEdit.to(longest));

    assertThatThrownBy(
            () -> hub.issuer().changeRights("*", RightsEdit.to(new LeafRights(many, many))))
        .hasMessageContaining("at most 4000");
    shop.member.changeKey();
    assertIsLeaf(shop.start(), longest);
  }

  @Test
  void repeatedRenewalsOfALeafSignOneStatement() throws Exception {
    Node shop = hub.admit(invite("shop", 1));
    network.pass(Duration.ofDays(10));
    Issuer.Issued first = hub.issuer().renew(shop.certificate(), shop.key(), "");
    assertThat(first.certificate().getNotAfter()).isAfter(shop.certificate().getNotAfter());

    for (int i = 0; i < 5; i++) {
      network.pass(Duration.ofMillis(1_700));
      Issuer.Issued next = hub.issuer().renew(shop.certificate(), shop.key(), "");
      assertThat(next.certificate().getNotAfter()).isEqualTo(first.certificate().getNotAfter());
      assertThat(next.statements()).isEqualTo(first.statements());
    }
  }
}
