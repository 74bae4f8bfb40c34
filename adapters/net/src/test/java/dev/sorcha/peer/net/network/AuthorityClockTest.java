package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import dev.sorcha.peer.net.network.authority.Authority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an authority and its members do while a clock is wrong, and after its correction. */
final class AuthorityClockTest {

  private static final Duration YEAR = Duration.ofDays(365);

  private final VirtualNetwork network;
  private final Node first;
  private final Node lab;

  AuthorityClockTest(@TempDir Path folder) throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
    lab = first.admit("lab");
  }

  @Test
  void authorityIssuesNothingBeforeItsRootBegins() throws Exception {
    Invitation open = first.invite("office", 1);
    var certificate = first.certificate();
    var statements = first.store.all();
    first.clockError = YEAR.multipliedBy(-56);

    first.tick();

    for (ThrowingCallable request :
        List.<ThrowingCallable>of(
            () -> first.invite("other", 1),
            () -> first.issuer().inviteReplacement("lab", YEAR, List.of(first.address), "test"),
            () -> first.admit(open),
            () -> first.issuer().renew(lab.certificate(), lab.key(), ""),
            lab.member::changeKey)) {
      assertThatThrownBy(request).hasMessageContaining("the authority's clock says 1970");
    }
    assertThat(first.certificate()).isEqualTo(certificate);
    assertThat(first.store.all()).isEqualTo(statements);

    first.clockError = Duration.ZERO;
    first.tick();
    assertThat(first.member.status().renewalProblem()).isEmpty();
    assertThat(lab.accepts(first.admit(open).certificate())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {-56, 20})
  void removalWorksAndIsNotDatedBeforeTheJoin(int years) throws Exception {
    Node office = first.admit("office");
    first.clockError = YEAR.multipliedBy(years);

    var removal = first.issuer().remove("lab", "stolen");
    VirtualNetwork.exchange(first, office);

    assertThat(office.accepts(lab.certificate())).isFalse();
    assertThat(removal.at()).isAfter(first.roster().member(lab.id()).orElseThrow().joined());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void authorityAndItsGuestRecoverWithinAMinuteOfAClockThatWasAhead(int years) throws Exception {
    first.clockError = YEAR.multipliedBy(years);
    first.tick();
    Node guest = first.admit("guest");
    guest.tick();
    assertThat(lab.accepts(guest.certificate())).isFalse();

    first.clockError = Duration.ZERO;
    network.pass(Duration.ofMinutes(1));
    first.tick();
    guest.tick();

    assertThat(lab.accepts(first.certificate())).isTrue();
    assertThat(lab.accepts(guest.certificate())).isTrue();
  }

  @Test
  void changeOfKeyThatAFastAuthorityBrokeOffEndsSoonAfterTheCorrection() throws Exception {
    first.clockError = YEAR;
    assertThatThrownBy(lab.member::changeKey).hasMessageContaining("correct the clock");
    lab.tick();

    first.clockError = Duration.ZERO;
    network.pass(Duration.ofSeconds(10));
    lab.tick();

    assertThat(lab.restartWanted).isTrue();
    assertThat(first.accepts(lab.start().certificate())).isTrue();
  }

  @Test
  void clockThatWasAheadDoesNotProlongAnInvitation() throws Exception {
    first.clockError = YEAR;
    Invitation forAnHour = first.invite("guest", 1);
    first.clockError = Duration.ZERO;
    network.pass(Duration.ofDays(2));

    assertThatThrownBy(() -> first.admit(forAnHour)).hasMessageContaining("is dated 2027");
  }

  @Test
  void memberMeasuresItsLeadAndForgetsItAfterTheCorrection() throws Exception {
    lab.clockError = YEAR;
    lab.tick();
    assertThat(lab.member.clockLead()).contains(YEAR);

    lab.clockError = Duration.ZERO;
    lab.tick();
    assertThat(lab.member.clockLead()).isEmpty();
    assertThat(lab.member.status().renewalProblem()).isEmpty();
  }

  @Test
  void networkThatWasFoundedInTheFutureRecoversWithANewRoot() throws Exception {
    network.pass(YEAR.negated());
    assertThatThrownBy(() -> first.invite("guest", 1)).hasMessageContaining("renew-root");

    var root = first.issuer().renewRoot();
    first.tick();
    lab.tick();

    assertThat(lab.network().authority()).isEqualTo(root);
    assertThat(lab.accepts(first.certificate())).isTrue();
    assertThat(first.accepts(lab.certificate())).isTrue();
  }

  @Test
  void networkThatAnEarlierReleaseRanBeforeItsRootKeepsWorking() throws Exception {
    network.pass(YEAR.negated());
    Authority earlier =
        Authority.open("acme", first.file("ca.key"), first.network().authority(), new char[0]);
    first
        .network()
        .renewed(
            List.of(
                earlier.issue(
                    first.key(),
                    "first",
                    false,
                    VirtualNetwork.LIFETIME,
                    network.clock.instant())));

    assertThat(first.start().accepts(first.admit("guest").certificate())).isTrue();
  }
}
