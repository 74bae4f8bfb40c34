package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.LIFETIME;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static dev.sorcha.peer.net.network.authority.MembershipStatements.duplicateNames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another member becomes the authority, with nothing but the network's key. */
final class TakeOverTest {

  @TempDir Path folder;
  private VirtualNetwork network;
  private Node first;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private byte[] key() throws IOException {
    return Files.readAllBytes(first.file("ca.key"));
  }

  @Test
  void memberWithTheKeyInvitesRenewsAndRemovesAfterTheFounderIsLost() throws Exception {
    Node lab = first.admit("lab");
    Node office = first.admit("office");
    exchange(first, lab, office);
    first.up = false;
    assertThatThrownBy(() -> lab.invite("new", 1)).hasMessageContaining("network take-over");

    lab.takeOver(key());
    exchange(lab, office);

    assertThat(office.network().about().issuer()).isEqualTo(lab.id());
    assertThat(office.network().about().addresses()).containsExactly(lab.address);
    lab.admit("new");
    lab.issuer().remove("first", "disk lost");
    office.member.changeKey();
    network.pass(Duration.ofDays(61));
    office.start().tick();
    assertThat(office.member.status().certificateUntil())
        .isEqualTo(network.clock.instant().plus(LIFETIME));
    assertThat(lab.presentNames()).containsExactly("lab", "office", "new");
  }

  @Test
  void takeOverWithdrawsTheInvitationsOfTheFormerAuthorityOnly() throws Exception {
    Invitation site = first.invite("site", 5);
    Node member = first.admit(site);
    exchange(first, member);

    member.takeOver(key());
    Invitation own = member.invite("lab", 1);
    member.takeOver(key());

    assertThatThrownBy(() -> member.admit(site)).hasMessageContaining("withdrawn");
    assertThat(member.admit(own).network().member().name()).isEqualTo("lab");
  }

  @Test
  void wrongOrDamagedKeyChangesNothing() throws Exception {
    Node lab = first.admit("lab");
    byte[] other = Files.readAllBytes(network.founder("").file("ca.key"));

    assertThatThrownBy(() -> lab.takeOver(other)).hasMessageContaining("not the key of network");
    assertThatThrownBy(() -> lab.takeOver(new byte[] {1, 2, 3})).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> lab.takeOver(new byte[0])).hasMessageContaining("is not here");

    assertThat(lab.file("ca.key")).doesNotExist();
    assertThat(lab.member.status().authority()).isEqualTo(first.id());
  }

  @Test
  void encryptedKeyIsStoredEncryptedAndUsedUntilTheNodeStops() throws Exception {
    first = network.founder("secret");
    Node lab = first.admit("lab");
    assertThatThrownBy(() -> lab.takeOver(key())).hasMessageContaining("SORCHA_PEER_CA_PASSPHRASE");

    lab.member.issuer().takeOver(key(), "secret".toCharArray(), List.of(lab.address));

    lab.admit("new");
    assertThat(lab.file("ca.key")).hasBinaryContent(key());
    assertThatThrownBy(() -> lab.start().invite("next", 1))
        .hasMessageContaining("SORCHA_PEER_CA_PASSPHRASE");
  }

  @Test
  void founderThatReturnsStepsDownButStillRenews() throws Exception {
    Node lab = first.admit("lab");
    Node office = first.admit("office");
    Invitation open = first.invite("late", 1);
    lab.takeOver(key());

    exchange(first, lab);

    assertThat(first.member.status().issues()).isFalse();
    assertThatThrownBy(() -> first.invite("new", 1)).hasMessageContaining("authority is 'lab'");
    assertThatThrownBy(() -> first.issuer().remove("lab", "")).isInstanceOf(RefusedException.class);
    assertThatThrownBy(() -> first.admit(open)).hasMessageContaining("ask for a new invitation");
    assertThat(first.issuer().renew(office.certificate(), office.key(), "").statements())
        .isNotEmpty();
    office.member.changeKey();
    assertThat(lab.roster().named("office").getFirst().keys()).hasSize(2);
  }

  @Test
  void memberThatMissedTwoTakeOversFindsTheAuthorityThroughAnotherMember() throws Exception {
    Node lab = first.admit("lab");
    Node office = first.admit("office");
    Node shop = first.admit("shop");
    Node sleeper = first.admit("sleeper");
    exchange(first, lab, office, shop, sleeper);
    sleeper.links = List.of(first, shop);
    sleeper.tick();
    sleeper.links = List.of();
    first.up = false;
    lab.takeOver(key());
    exchange(lab, office, shop);
    lab.up = false;
    office.takeOver(key());
    office.member.changeKey();
    exchange(office.start(), shop);
    network.pass(Duration.ofDays(200));
    office.tick();
    shop.tick();

    sleeper.start().tick();

    assertThat(sleeper.member.status().renewalProblem()).isEmpty();
    assertThat(office.accepts(sleeper.certificate())).isTrue();
    assertThat(sleeper.network().about().addresses()).containsExactly(office.address);
  }

  @Test
  void listsOfTwoAuthoritiesMergeAndADuplicateNameMustBeRemovedById() throws Exception {
    Node lab = first.admit("lab");
    Node laptop = first.admit("laptop");
    exchange(first, lab, laptop);
    lab.takeOver(key());
    Node here = first.admit("shop");
    Node there = lab.admit("shop");
    laptop.member.changeKey();
    lab.issuer().remove("laptop", "stolen");

    exchange(first, lab);

    assertThat(first.presentNames()).containsExactly("first", "lab", "shop", "shop");
    assertThat(first.accepts(laptop.start().certificate())).isFalse();
    assertThatThrownBy(() -> lab.issuer().remove("shop", ""))
        .hasMessageContainingAll(here.id().hex(), there.id().hex());
    lab.issuer().remove(here.id().hex(), "duplicate");
    assertThat(duplicateNames(lab.roster())).isEmpty();
  }

  @Test
  void formerAuthorityCanBeRemoved() throws Exception {
    Node lab = first.admit("lab");
    exchange(first, lab);
    lab.takeOver(key());

    lab.issuer().remove("first", "disk lost");

    Removal read = lab.start().roster().memberRemovalOf(first.id()).orElseThrow();
    assertThat(List.of(read.name(), read.reason())).containsExactly("first", "disk lost");
    assertThat(lab.presentNames()).containsExactly("lab");
  }

  @Test
  void removedMemberCannotTakeOver() throws Exception {
    Node lab = first.admit("lab");
    first.issuer().remove("lab", "");
    exchange(first, lab);

    assertThatThrownBy(() -> lab.takeOver(key())).hasMessageContaining("was removed");
  }

  @Test
  void followingTheAuthorityDoesNotReopenAClosedNode() throws Exception {
    Node lab = first.admit("lab");
    PrivateNetwork.About closed = first.network().about();
    first.network().with(new PrivateNetwork.About("acme", true, first.id(), List.of(), LIFETIME));
    first.start().network().with(closed);
    lab.takeOver(key());

    exchange(first, lab);

    assertThat(first.network().about().issuer()).isEqualTo(lab.id());
    assertThat(first.network().about().open()).isFalse();
  }
}
