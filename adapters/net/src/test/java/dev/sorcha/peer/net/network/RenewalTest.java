package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.HOUR;
import static dev.sorcha.peer.net.network.VirtualNetwork.LIFETIME;
import static dev.sorcha.peer.net.network.VirtualNetwork.NO_PASSPHRASE;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.Issuer.RefusedException;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renewals of members, of the authority itself and of the root certificate. */
final class RenewalTest {

  @TempDir Path folder;
  private VirtualNetwork network;
  private Node first;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private void assertRenewed(Node node) throws IOException {
    assertThat(node.member.status().renewalProblem()).isEmpty();
    assertThat(node.certificate().getNotAfter().toInstant())
        .isEqualTo(network.clock.instant().plus(LIFETIME));
    assertThat(first.accepts(node.certificate())).isTrue();
  }

  /** The authority of another network that has the same name. */
  private Authority stranger() throws IOException {
    return Authority.create(
        "acme",
        folder.resolve("other.key"),
        folder.resolve("other.crt"),
        NO_PASSPHRASE,
        network.clock.instant());
  }

  @Test
  void memberRenewsAfterTwoThirdsOfTheLifetime() throws Exception {
    Node lab = first.admit("lab");
    X509Certificate before = lab.certificate();

    network.pass(Duration.ofDays(59));
    lab.tick();
    assertThat(lab.certificate()).isEqualTo(before);

    network.pass(Duration.ofDays(1));
    lab.tick();
    assertRenewed(lab);
  }

  @Test
  void authorityAndMembersRenewAfterTheRootHasExpiredToo() throws Exception {
    Node lab = first.admit("lab");
    Node laptop = first.admit("laptop");
    first.issuer().remove("laptop", "stolen");
    network.pass(Duration.ofDays(4_000));

    first.start().tick();
    lab.start().tick();
    laptop.start().tick();

    assertRenewed(first);
    assertRenewed(lab);
    assertThat(lab.network().authority()).isEqualTo(first.network().authority());
    assertThat(laptop.member.status().renewalProblem()).startsWith("removed from the network");
  }

  @Test
  void wrongKeySignsNothingAndTheRightOneWorksAfterwards() throws Exception {
    Node lab = first.admit("lab");
    Invitation open = first.invite("office", 1);
    byte[] right = Files.readAllBytes(first.file("ca.key"));
    stranger();
    Files.copy(
        folder.resolve("other.key"), first.file("ca.key"), StandardCopyOption.REPLACE_EXISTING);
    List<X509Certificate> before = List.of(first.certificate(), lab.certificate());
    String wrong = "is not the key of network 'acme'";

    assertThatThrownBy(() -> first.issuer().remove("lab", "")).hasMessageContaining(wrong);
    assertThatThrownBy(() -> first.invite("other", 1)).hasMessageContaining(wrong);
    assertThatThrownBy(() -> first.admit(open)).hasMessageContaining(wrong);
    network.pass(Duration.ofDays(61));
    first.tick();
    lab.tick();
    assertThat(first.member.status().renewalProblem()).contains(wrong);
    assertThat(lab.member.status().renewalProblem()).contains(wrong);
    assertThat(List.of(first.certificate(), lab.certificate())).isEqualTo(before);

    Files.write(first.file("ca.key"), right);
    network.pass(HOUR);
    lab.tick();
    assertRenewed(lab);
  }

  @Test
  void unusableKeyIsAProblemAtOnceButAnOfflineKeyIsNot() throws Exception {
    Path safe = Files.move(first.file("ca.key"), folder.resolve("safe.key"));
    first.tick();
    assertThat(first.member.keyProblem()).isEmpty();

    stranger();
    Files.copy(folder.resolve("other.key"), first.file("ca.key"));
    first.tick();
    assertThat(first.member.keyProblem()).get().asString().contains("not the key of network");

    Files.move(safe, first.file("ca.key"), StandardCopyOption.REPLACE_EXISTING);
    first.tick();
    assertThat(first.member.keyProblem()).isEmpty();
  }

  @Test
  void strangersAndRemovedMembersAreRefusedWhileTheKeyIsOffline() throws Exception {
    Node lab = first.admit("lab");
    Node laptop = first.admit("laptop");
    Node stranger = network.founder("");
    first.issuer().remove("laptop", "stolen");
    Files.delete(first.file("ca.key"));

    assertThatThrownBy(() -> first.issuer().join(stranger.key(), "00".repeat(16), ""))
        .isInstanceOf(RefusedException.class);
    for (Node refused : List.of(stranger, laptop)) {
      assertThatThrownBy(() -> first.issuer().renew(refused.certificate(), refused.key(), ""))
          .isInstanceOf(RefusedException.class);
    }
    assertThatThrownBy(() -> first.issuer().renew(lab.certificate(), lab.key(), ""))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("ca.key is not here");
  }

  @Test
  void memberKeepsItsCertificateUnlessTheNewOneIsUsable() throws Exception {
    Node lab = first.admit("lab");
    X509Certificate good = lab.certificate();
    network.pass(Duration.ofDays(61));
    Instant now = network.clock.instant();
    Authority own =
        Authority.open(
            "acme",
            first.file("ca.key"),
            KeyFiles.readCertificates(first.file("ca.crt")).getFirst(),
            NO_PASSPHRASE);
    Authority other = stranger();
    List<String> problems = new ArrayList<>();

    for (X509Certificate bad :
        List.of(
            other.issue(lab.key(), "lab", false, LIFETIME, now),
            own.issue(first.key(), "lab", false, LIFETIME, now),
            own.issue(lab.key(), "lab", false, LIFETIME, now.plus(Duration.ofDays(2))))) {
      lab.response = _ -> new Issuer.Issued(bad, other.certificate(), List.of(), List.of());
      network.pass(HOUR);
      lab.tick();
      problems.add(lab.member.status().renewalProblem());
    }

    assertThat(lab.certificate()).isEqualTo(good);
    assertThat(lab.network().authority()).isEqualTo(own.certificate());
    assertThat(problems.get(0)).contains("not signed with the key of network 'acme'");
    assertThat(problems.get(1)).contains("another key");
    assertThat(problems.get(2)).contains("correct the clock");
  }

  @Test
  void certificateFromAWrongKeyThatAnEarlierReleaseStoredIsReplaced() throws Exception {
    Node lab = first.admit("lab");
    X509Certificate bad =
        stranger().issue(lab.key(), "lab", false, LIFETIME, network.clock.instant());
    lab.network().renewed(List.of(bad));

    lab.start().tick();

    assertRenewed(lab);
  }

  @Test
  void strangerCanNeitherRenewNorLocateTheAuthority() throws Exception {
    PublicKey key = KeyFiles.newKey().getPublic();
    X509Certificate foreign =
        stranger().issue(key, "lab", false, LIFETIME, network.clock.instant());

    assertThatThrownBy(() -> first.issuer().renew(foreign, key, "not.signed"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("no certificate of network 'acme'");
    assertThatThrownBy(() -> first.member.locate(foreign)).isInstanceOf(RefusedException.class);
    assertThat(first.accepts(foreign)).isFalse();
    assertThat(first.presentNames()).containsExactly("first");
  }

  @Test
  void authorityRenewsTheRootAYearBeforeItEndsAndMembersAdoptIt() throws Exception {
    Node lab = first.admit("lab");
    X509Certificate original = first.network().authority();
    network.pass(Duration.ofDays(3_650 - 366));
    first.tick();
    lab.tick();
    assertThat(first.network().authority()).isEqualTo(original);

    network.pass(Duration.ofDays(2));
    exchange(first, lab);

    X509Certificate renewed = lab.network().authority();
    assertThat(renewed.getNotAfter().toInstant())
        .isEqualTo(network.clock.instant().plus(Duration.ofDays(3_650)));
    assertThat(renewed.getSerialNumber()).isEqualTo(original.getSerialNumber());
    assertThat(RootCertificates.isRenewal(original, renewed)).isTrue();
    assertThat(lab.accepts(first.certificate())).isTrue();
  }

  @Test
  void renewalThatTheEndOfTheRootCutsShortIsAProblem() throws Exception {
    Node lab = first.admit("lab");
    Authority old =
        Authority.open(
            "acme",
            first.file("ca.key"),
            KeyFiles.readCertificates(first.file("ca.crt")).getFirst(),
            NO_PASSPHRASE);
    network.pass(Duration.ofDays(3_645));
    // This authority issues certificates that end with the root, and never renews it.
    X509Certificate cut = old.issue(lab.key(), "lab", false, LIFETIME, network.clock.instant());
    lab.network().renewed(List.of(cut));
    lab.response = _ -> new Issuer.Issued(cut, old.certificate(), List.of(), List.of());

    lab.start().tick();

    assertThat(lab.member.status().renewalProblem()).startsWith("the root certificate ends at");
  }

  @Test
  void memberNoticesAnUnreachableAuthorityLongBeforeItMustRenew() throws Exception {
    Node lab = first.admit("lab");
    lab.links = List.of(first);
    lab.tick();
    first.up = false;
    network.pass(Duration.ofSeconds(10));
    Instant noticed = network.clock.instant();

    lab.tick();
    network.pass(HOUR);
    lab.tick();

    assertThat(lab.member.status().authorityUnreachableSince()).contains(noticed);
    assertThat(lab.member.status().authorityProblem()).isEqualTo(first.address + ": no answer");
    first.up = true;
    network.pass(Duration.ofSeconds(10));
    lab.tick();
    assertThat(lab.member.status().authorityUnreachableSince()).isEmpty();
  }

  @Test
  void outageEndsAtTheNextLookOnceAHubRelaysToTheAuthority() throws Exception {
    Node hub = first.admit("hub");
    Node ship = first.admit("ship");
    ship.links = List.of(hub);
    first.up = false;
    for (int look = 0; look < 3; look++) {
      ship.tick();
      network.pass(Duration.ofSeconds(10));
    }
    assertThat(ship.member.status().authorityUnreachableSince()).isPresent();

    ship.relayed = List.of(first.id());
    ship.tick();

    assertThat(ship.member.status().authorityUnreachableSince()).isEmpty();
  }

  @Test
  void memberThatAloneKnowsItsReplacementFinishesTheKeyChange() throws Exception {
    Node member = first.admit("shop");
    Path backup = first.backup();
    member.response =
        _ -> {
          throw new IOException("the response was lost");
        };
    assertThatThrownBy(member.member::changeKey).hasMessageContaining("was lost");
    member.store.receive(first.store.all());
    PeerId successor = first.roster().named("shop").getFirst().key();
    first.restore(backup);
    member.response = issued -> issued;

    member.tick();

    assertThat(member.restartWanted).isTrue();
    assertThat(member.start().id()).isEqualTo(successor);
  }
}
