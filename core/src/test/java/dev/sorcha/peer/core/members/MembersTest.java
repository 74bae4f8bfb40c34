package dev.sorcha.peer.core.members;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MembersTest {

  private static final PeerId SELF = peer(1);
  private static final PeerId FRIEND = peer(2);
  private static final PeerId OTHER = peer(3);
  private static final PeerId THIEF = peer(9);

  private final Members members = new Members(SELF);

  private static Removal removal(PeerId peer) {
    return new Removal(peer, "lab-" + peer.hex().charAt(63), "stolen", START, "signed");
  }

  @Test
  void newRemovalIsReportedOnce() {
    assertThat(members.onRemovals(List.of(removal(THIEF)))).containsExactly(removal(THIEF));
    assertThat(members.onRemovals(List.of(removal(THIEF)))).isEmpty();
  }

  /** A full set, whose removals are a second apart. */
  private static List<Removal> full(int from) {
    List<Removal> all = new ArrayList<>();
    for (int i = from; i < from + Members.MAX_REMOVED; i++) {
      all.add(new Removal(peer(i), "lab", "left", START.plusSeconds(i), "signed"));
    }
    return all;
  }

  @Test
  void fullSetKeepsTheNewestRemovals() {
    members.onRemovals(full(10));
    Removal newest = new Removal(THIEF, "lab", "left", START.plusSeconds(1_000_000), "signed");
    assertThat(members.onRemovals(List.of(newest))).containsExactly(newest);
    assertThat(members.isRemoved(THIEF)).isTrue();
    assertThat(members.isRemoved(peer(10))).isFalse();
    assertThat(members.usage().used()).isEqualTo(Members.MAX_REMOVED);

    // The oldest one does not come back.
    Removal oldest = new Removal(peer(10), "lab", "left", START.plusSeconds(10), "signed");
    assertThat(members.onRemovals(List.of(oldest))).isEmpty();
    assertThat(members.isRemoved(peer(10))).isFalse();
  }

  @Test
  void fullSetsAgreeInAnyOrder() {
    Members other = new Members(FRIEND);
    members.onRemovals(full(10));
    members.onRemovals(full(15));
    other.onRemovals(full(15));
    other.onRemovals(full(10));
    for (int i = 10; i < 15 + Members.MAX_REMOVED; i++) {
      assertThat(List.of(members.isRemoved(peer(i)), other.isRemoved(peer(i))))
          .containsOnly(i >= 15);
    }
  }

  @Test
  void certificateBeforeRenewalDoesNotReplaceTheNewOne() {
    members.onVouched(FRIEND, Roles.DEFAULT, Duration.ofHours(3), START);
    members.onVouched(FRIEND, Roles.DEFAULT, Duration.ofHours(1), START);
    assertThat(members.expired(List.of(FRIEND), START.plus(Duration.ofHours(2)))).isEmpty();
  }

  @Test
  void readOnlyCertificateReplacesAFullOneThatEndsLater() {
    members.onVouched(FRIEND, Roles.DEFAULT, Duration.ofHours(3), START);
    assertThat(members.isReadOnly(FRIEND)).isFalse();

    members.onVouched(FRIEND, new Roles(false, false), Duration.ofHours(1), START);

    assertThat(members.isReadOnly(FRIEND)).isTrue();
    assertThat(members.expired(List.of(FRIEND), START.plus(Duration.ofHours(2)))).contains(FRIEND);
  }

  @Test
  void withdrawnCertificateIsForgotten() {
    members.onVouched(FRIEND, new Roles(false, false), Duration.ofHours(3), START);
    members.onVouched(FRIEND, Roles.DEFAULT, Duration.ZERO, START);
    // A list of allowed peers may contain it again. Then no certificate is shown.
    assertThat(members.expired(List.of(FRIEND), START.plusSeconds(5))).isEmpty();
  }

  @Test
  void peerWithForgottenCertificateIsNamed() {
    Optional<PeerId> forgotten = Optional.empty();
    for (int i = 10; forgotten.isEmpty(); i++) {
      forgotten = members.onVouched(peer(i), Roles.DEFAULT, Duration.ofHours(1), START);
    }
    assertThat(forgotten).contains(peer(10));
  }

  @Test
  void peerIsExpiredAtTheEndOfItsCertificate() {
    members.onVouched(FRIEND, Roles.DEFAULT, Duration.ofHours(1), START);
    List<PeerId> connected = List.of(FRIEND, OTHER);
    assertThat(members.expired(connected, START.plusSeconds(3_599))).isEmpty();
    assertThat(members.expired(connected, START.plusSeconds(3_600))).containsExactly(FRIEND);
    members.onVouched(FRIEND, Roles.DEFAULT, Duration.ofHours(1), START.plusSeconds(3_600));
    assertThat(members.expired(connected, START.plusSeconds(3_601))).isEmpty();
  }

  @Test
  void certificateDecidesWhetherAPeerIsReadOnly() {
    assertThat(members.isReadOnly(FRIEND)).isFalse();
    members.onVouched(FRIEND, new Roles(false, false), Duration.ofHours(1), START);
    assertThat(members.isReadOnly(FRIEND)).isTrue();
  }
}
