package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.LIFETIME;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Networks whose founder ran an earlier release, which signed no statements. */
final class RegisterTest {

  @TempDir Path folder;
  private VirtualNetwork network;
  private Node first;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private static final String OLD_KEY = "1".repeat(64);
  private static final String LAPTOP = "2".repeat(64);

  /**
   * Turns the founder and one member into nodes of an earlier release. The member has changed its
   * key once, a laptop was removed, and one invitation is open.
   */
  private Node releasedNetwork() throws Exception {
    Node lab = first.admit("lab");
    Files.delete(first.file("statements"));
    Files.delete(lab.file("statements"));
    String times = "\"joined\":\"2026-03-01T09:00:00Z\",\"until\":\"2026-05-30T09:00:00Z\"";
    String valid = "\"created\":\"2026-03-01T09:00:00Z\",\"until\":\"2026-03-02T09:00:00Z\"";
    Files.writeString(
        first.file("register.json"),
        """
        {"schema":"network-register/v1","members":[
         {"id":"%3$s","name":"first","readOnly":false,%1$s,"invitedBy":"network create","removed":null,"reason":""},
         {"id":"%5$s","name":"lab","readOnly":true,%1$s,"invitedBy":"op","removed":"2026-03-01T09:30:00Z","reason":"replaced by %4$s"},
         {"id":"%4$s","name":"lab","readOnly":true,%1$s,"invitedBy":"op","removed":null,"reason":""},
         {"id":"%6$s","name":"laptop","readOnly":false,%1$s,"invitedBy":"op","removed":"2026-03-01T09:40:00Z","reason":"stolen"}],
         "invitations":[
         {"secretHash":"%7$s","name":"laptop","readOnly":false,%2$s,"by":"op","usedBy":"%6$s"},
         {"secretHash":"%8$s","name":"office","readOnly":false,%2$s,"by":"op","usedBy":""}]}
        """
            .formatted(
                times,
                valid,
                first.id(),
                lab.id(),
                OLD_KEY,
                LAPTOP,
                Invitation.hashOf("used"),
                Invitation.hashOf("open")));
    first.start();
    return lab.start();
  }

  private Invitation invitation(String secret) {
    return new Invitation("acme", first.id(), secret, List.of(first.address), false);
  }

  private static void assertComplete(Roster roster, Node lab) {
    assertThat(roster.members())
        .map(Roster.Member::name)
        .containsExactlyInAnyOrder("first", "lab", "laptop");
    Roster.Member member = roster.member(lab.id()).orElseThrow();
    assertThat(member.id()).isEqualTo(new PeerId(OLD_KEY));
    assertThat(member.key()).isEqualTo(lab.id());
    assertThat(member.readOnly()).isTrue();
    assertThat(member.invitedBy()).isEqualTo("op");
    assertThat(roster.removalOf(new PeerId(OLD_KEY))).isPresent();
    assertThat(roster.memberRemovalOf(new PeerId(LAPTOP))).map(Removal::reason).contains("stolen");
    assertThat(roster.invitations()).hasSize(2);
  }

  @Test
  void registerBecomesStatementsOnceAndStaysUnchanged() throws Exception {
    Node lab = releasedNetwork();
    byte[] register = Files.readAllBytes(first.file("register.json"));

    exchange(first, lab);

    assertComplete(lab.store.roster(), lab);
    assertThat(lab.store.roster().authority()).isPresent();
    byte[] statements = Files.readAllBytes(first.file("statements"));
    first.start().tick();
    assertThat(first.file("statements")).hasBinaryContent(statements);
    assertThat(first.file("register.json")).hasBinaryContent(register);
    assertThatThrownBy(() -> first.admit(invitation("used"))).hasMessageContaining("has used");
    assertThat(first.admit(invitation("open")).network().member().name()).isEqualTo("office");
  }

  @Test
  void migrationContinuesWhereverItWasInterrupted() throws Exception {
    Node lab = releasedNetwork();
    first.tick();
    List<String> lines = Files.readAllLines(first.file("statements"));

    for (int kept = 0; kept < lines.size(); kept++) {
      String torn = lines.get(kept).substring(0, 40);
      Files.writeString(
          first.file("statements"), String.join("\n", lines.subList(0, kept)) + "\n" + torn);
      first.start().tick();

      assertComplete(first.start().store.roster(), lab);
      assertThat(first.store.roster().authority()).isPresent();
    }
  }

  @Test
  void founderListsItsRegisterWhileTheKeyIsOffline() throws Exception {
    Node lab = releasedNetwork();
    Files.move(first.file("ca.key"), folder.resolve("offline.key"));

    first.tick();

    assertThat(first.store.all()).isEmpty();
    assertComplete(first.roster(), lab);
    assertThat(first.member.status().issues()).isTrue();
  }

  @Test
  void damagedRegisterIsReported() throws Exception {
    releasedNetwork();
    Files.writeString(first.file("register.json"), "{\"members\":[{\"id\":\"x\"}]");

    assertThatThrownBy(first::start).hasMessageContaining("register.json cannot be read");
  }

  @Test
  void memberTakesOverFromAFounderThatLeftNoStatements() throws Exception {
    Node office = first.admit("office");
    Files.delete(office.file("statements"));
    Node lab = releasedNetwork();
    first.up = false;

    lab.takeOver(Files.readAllBytes(first.file("ca.key")));
    assertThat(lab.accepts(office.start().certificate())).isTrue();
    exchange(lab, office);

    assertThat(office.presentNames())
        .containsExactlyInAnyOrder("former-authority", "lab", "office");
    assertThat(lab.issuer().remove("former-authority", "lost").peer()).isEqualTo(first.id());
    network.pass(Duration.ofDays(61));
    office.tick();
    assertThat(office.member.status().certificateUntil())
        .isEqualTo(network.clock.instant().plus(LIFETIME));
  }

  @Test
  void founderThatIsUpgradedAfterATakeOverAddsItsRegisterAndStepsDown() throws Exception {
    Node lab = releasedNetwork();
    lab.takeOver(Files.readAllBytes(first.file("ca.key")));

    first.tick();
    exchange(first, lab);

    assertThat(first.member.status().authority()).isEqualTo(lab.id());
    assertThat(lab.presentNames()).containsExactlyInAnyOrder("first", "lab");
  }
}
