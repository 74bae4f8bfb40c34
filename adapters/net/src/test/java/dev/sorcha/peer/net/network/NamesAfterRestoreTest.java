package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.HOUR;
import static dev.sorcha.peer.net.network.VirtualNetwork.LIFETIME;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An authority that may have missed admissions gives out no name twice. */
final class NamesAfterRestoreTest {
  private final VirtualNetwork network;
  private final Node hub;

  NamesAfterRestoreTest(@TempDir Path folder) throws Exception {
    network = new VirtualNetwork(folder);
    hub = network.founder("");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void invitationOfTheBackupAdmitsNobodyEvenAfterAnInterruptedStart(int uses) throws Exception {
    Invitation shops = inviteShops(hub, uses);
    Path backup = hub.backup();
    hub.admit(shops);

    restore(backup);
    hub.start();

    assertWithdrawn(shops);
  }

  @Test
  void newInvitationsNumberBeyondTheLostOnesAndStayValid() throws Exception {
    Invitation lost = inviteShops(hub, 3);
    hub.admit(lost);
    Invitation other = inviteShops(hub, 2);
    Path backup = hub.backup();
    List<Node> forgotten =
        List.of(hub.admit(lost), hub.admit(other), hub.admit(lost), hub.admit(other));
    restore(backup);

    Invitation renewed = inviteShops(hub, 3);
    assertThat(join(renewed)).isEqualTo("shop-6");
    hub.start().tick();
    assertThat(join(renewed)).isEqualTo("shop-7");
    for (Node returning : forgotten) {
      exchange(hub, returning);
    }
    assertThat(join(renewed)).isEqualTo("shop-8");

    assertThat(hub.presentNames()).hasSize(9).doesNotHaveDuplicates();
  }

  @Test
  void invitationsThatHaveExpiredSinceTheBackupKeepTheirNumbers() throws Exception {
    Invitation named = hub.invite("shop-2", 1);
    Invitation lost = inviteShops(hub, 2);
    Path backup = hub.backup();
    assertThat(List.of(join(named), join(lost), join(lost)))
        .containsExactly("shop-2", "shop-1", "shop-3");
    network.pass(Duration.ofDays(2));

    restore(backup);

    assertThat(join(inviteShops(hub, 2))).isEqualTo("shop-4");
  }

  @Test
  void nameOfALostSingleInvitationIsNotGivenAsANumber() throws Exception {
    Invitation named = hub.invite("shop-1", 1);
    Path backup = hub.backup();
    hub.admit(named);

    restore(backup);

    assertThat(join(inviteShops(hub, 2))).isEqualTo("shop-2");
  }

  @Test
  void secondRestoreDistrustsWhatWasMadeAfterTheFirst() throws Exception {
    inviteShops(hub, 2);
    restore(hub.backup());
    Invitation renewed = inviteShops(hub, 2);
    Path backup = hub.backup();
    assertThat(join(renewed)).isEqualTo("shop-3");

    restore(backup);

    assertWithdrawn(renewed);
    assertThat(join(inviteShops(hub, 2))).isEqualTo("shop-5");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -30})
  void invitationFromAfterTheBackupIsNotRevivedByAMemberThatMissedItsUse(int clockMinutes)
      throws Exception {
    network.pass(HOUR);
    Node lab = hub.admit("lab");
    Path backup = hub.backup();
    Invitation later = inviteShops(hub, 2);
    exchange(hub, lab);
    hub.admit(later);
    hub.clockError = Duration.ofMinutes(clockMinutes);
    restore(backup);
    hub.tick();

    exchange(hub, lab);
    hub.member.restoreWait().onConfirmed();

    assertWithdrawn(later);
    assertThat(join(inviteShops(hub, 2))).isEqualTo("shop-3");
  }

  @Test
  void invitationsAreWithdrawnOnceAnOfflineKeyReturnsAlthoughTheClockIsBehind() throws Exception {
    network.pass(HOUR);
    inviteShops(hub, 2);
    hub.clockError = Duration.ofMinutes(-30);
    restore(hub.backup());
    Path away = Files.move(hub.file("ca.key"), hub.dataDir.resolve("away"));
    hub.tick();
    Files.move(away, hub.file("ca.key"));

    hub.start().tick();

    assertThat(hub.roster().invitations())
        .singleElement()
        .matches(it -> it.withdrawal().isPresent());
  }

  @Test
  void damagedMarkCountsAsARestore() throws Exception {
    Invitation shops = inviteShops(hub, 2);
    restore(hub.backup());
    Files.write(hub.network().restoreMarkFile(), new byte[30]);

    hub.start();

    assertWithdrawn(shops);
    assertThat(join(inviteShops(hub, 2))).isEqualTo("shop-3");
  }

  @Test
  void restoredNodeSparesTheLaterInvitationsOfAnotherNodeWithTheKey() throws Exception {
    Node pod = hub.admit("pod");
    pod.configuredKey = Optional.of(hub.file("ca.key"));
    exchange(hub, pod.start());
    restore(hub.backup());
    network.pass(Duration.ofSeconds(1));

    Invitation shops = inviteShops(pod, 2);
    exchange(hub, pod);

    assertThat(pod.admit(shops).network().member().name()).isEqualTo("shop-1");
  }

  @Test
  void takeOverNumbersBeyondWhatTheFormerAuthorityMayHaveGiven() throws Exception {
    Node lab = hub.admit("lab");
    Invitation shops = inviteShops(hub, 3);
    exchange(hub, lab);
    hub.admit(shops);
    network.pass(Duration.ofDays(2));

    lab.takeOver(Files.readAllBytes(hub.file("ca.key")));

    assertThat(lab.admit(inviteShops(lab, 3)).network().member().name()).isEqualTo("shop-4");
  }

  @Test
  void warningLastsUntilEveryMemberHasHadToRenew() throws Exception {
    assertThat(hub.member.recentRestore()).isEmpty();
    restore(hub.backup());
    assertThat(hub.member.recentRestore()).contains(network.clock.instant());
    network.pass(LIFETIME);
    assertThat(hub.member.recentRestore()).isEmpty();
  }

  /** Does what the first start in a restored folder does. */
  private void restore(Path backup) throws Exception {
    hub.restore(backup);
    RestoreMark.write(hub.network(), hub.roster(), network.clock.instant().plus(hub.clockError));
    hub.start();
  }

  private static Invitation inviteShops(Node at, int uses) throws Exception {
    LeafRights rights = LeafRights.parse("to.{name}.*", "sales.{name}");
    return at.issuer().inviteLeaves("shop", rights, uses, HOUR, List.of(at.address), "ada");
  }

  private String join(Invitation invitation) throws Exception {
    return hub.admit(invitation).network().member().name();
  }

  private void assertWithdrawn(Invitation invitation) {
    assertThatThrownBy(() -> hub.admit(invitation))
        .hasMessageContaining("withdrawn because the authority was restored");
  }
}
