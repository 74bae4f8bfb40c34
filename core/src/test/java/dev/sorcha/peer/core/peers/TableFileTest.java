package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.infoNear;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.seeds.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table on disk, and its use after a restart. */
final class TableFileTest {

  private final PeersFixture bench = new PeersFixture();

  /** Fills the table with rows of every kind, and some departed peers. */
  private void lives() {
    bench.starts();
    for (int i = 1; i <= 200; i++) {
      bench.now = bench.now.plusSeconds(1);
      bench.reached(info(i));
    }
    for (int i = 201; i <= 300; i++) {
      bench.claims(info(i));
    }
    bench.tells(peer(1), address(1).host(), some(1_000, 1_060));
    for (int i = 1; i <= 300; i++) {
      bench.reached(infoNear(2_000 + i));
    }
    bench.fails(peer(2), 2);
    bench.fails(peer(3), 4);
    bench.fails(peer(4), 4);
  }

  private static PeerInfo[] some(int from, int to) {
    List<PeerInfo> some = new ArrayList<>();
    for (int i = from; i < to; i++) {
      some.add(info(i));
    }
    return some.toArray(PeerInfo[]::new);
  }

  private static Map<PeerId, List<Object>> facts(PeersFixture of) {
    return of.directory.view(any -> "").stream()
        .collect(
            Collectors.toMap(
                row -> row.info().id(),
                row ->
                    List.of(
                        row.info(),
                        row.tried(),
                        row.bootstrap(),
                        row.source(),
                        row.firstSeen(),
                        row.lastSeen(),
                        row.reachedAt(),
                        row.failures())));
  }

  @Test
  void restoresAllRows() {
    lives();
    PeersFixture next = bench.restartedAt(bench.now.plusSeconds(60), MembershipConfig.DEFAULT);
    assertThat(facts(next)).isEqualTo(facts(bench)).hasSizeGreaterThan(300);
    assertThat(next.departed()).isEqualTo(2);
    for (int i = 0; i < 5; i++) {
      PeerId peer = peer(1 + i);
      assertThat(next.directory.addressOf(peer)).isEqualTo(bench.directory.addressOf(peer));
    }
    // Hearsay stays hearsay.
    assertThat(next.directory.addressOf(peer(1_000))).isEmpty();
  }

  /** A store keeps no order. Full buckets of NEW must not cost a row of TRIED its place. */
  @Test
  @Tag("random")
  void restoresRowsInAnyOrder() {
    lives();
    bench.save(List.of());
    Map<PeerId, List<Object>> before = facts(bench);
    for (int seed : Seeds.range(0, 20)) {
      List<StoredPeer> rows = new ArrayList<>(bench.disk.values());
      Collections.shuffle(rows, new Random(seed));
      bench.disk.clear();
      rows.forEach(row -> bench.disk.put(row.info().id(), row));
      PeersFixture next = bench.restartedAt(bench.now, MembershipConfig.DEFAULT);
      assertThat(facts(next)).as("seed %d", seed).isEqualTo(before);
    }
  }

  @Test
  void orderOfTheStoredRowsDoesNotDecideWhichOnesLoseTheirBuckets() {
    lives();
    MembershipConfig small = MembershipConfig.DEFAULT.withMaxPeers(40);
    Map<PeerId, List<Object>> kept = facts(bench.restartedAt(bench.now, small));

    List<StoredPeer> rows = List.copyOf(bench.disk.values());
    bench.disk.clear();
    rows.reversed().forEach(row -> bench.disk.put(row.info().id(), row));

    assertThat(facts(bench.restartedAt(bench.now, small))).isNotEmpty().isEqualTo(kept);
  }

  @Test
  void writesOnlyChangedRows() {
    bench.starts();
    bench.reached(info(1));
    bench.passes(Duration.ofSeconds(6));
    bench.written();
    bench.reached(info(2));
    bench.passes(Duration.ofSeconds(6));
    assertThat(saved()).containsExactly(peer(2));
    bench.directory.onContact(peer(1), bench.now);
    bench.passes(Duration.ofSeconds(6));
    assertThat(saved()).isEmpty();
    bench.now = bench.now.plusSeconds(60);
    bench.directory.onContact(peer(1), bench.now);
    bench.passes(Duration.ofSeconds(6));
    assertThat(saved()).isEmpty();
    bench.now = bench.now.plus(Duration.ofHours(1));
    bench.directory.onContact(peer(1), bench.now);
    bench.passes(Duration.ofSeconds(6));
    assertThat(saved()).containsExactly(peer(1));
    PeersFixture next = bench.restartedAt(bench.now, MembershipConfig.DEFAULT);
    next.passes(Duration.ofSeconds(6));
    assertThat(only(Effect.Save.class, next.written())).isEmpty();
  }

  private List<PeerId> saved() {
    return only(Effect.Save.class, bench.written()).stream()
        .map(Effect.Save::change)
        .filter(Change.Peers.class::isInstance)
        .flatMap(change -> ((Change.Peers) change).put().stream())
        .map(row -> row.info().id())
        .toList();
  }

  @Test
  void savesChangesTogetherAfterPause() {
    bench.starts();
    bench.written();
    bench.reached(info(1));
    assertThat(bench.reminders(new Timer.PeersSaveDue())).containsExactly(Duration.ofSeconds(5));
    bench.reached(info(2));
    assertThat(bench.reminders(new Timer.PeersSaveDue())).isEmpty();
    bench.passes(Duration.ofSeconds(5));
    assertThat(bench.disk).containsOnlyKeys(peer(1), peer(2));
  }

  @Test
  void doesNotStoreUndialablePeers() {
    bench.starts();
    bench.claims(info(peer(1), "", 0), "21.1.1.1");
    bench.save(List.of());
    assertThat(bench.disk).isEmpty();
  }

  @Test
  void doesNotStoreReturningPeerWithoutAddress() {
    bench.starts();
    bench.reached(info(1));
    bench.save(List.of());
    bench.directory.remove(peer(1), bench.out());
    bench.claims(info(peer(1), "", 0), "21.1.1.1");
    bench.save(List.of());
    assertThat(bench.disk).isEmpty();
  }

  @Test
  void keepsSecretOfBuckets() {
    bench.key = Optional.empty();
    bench.starts();
    bench.written();
    Optional<Long> drawn = bench.key;
    assertThat(drawn).isPresent();
    PeersFixture next = bench.restartedAt(bench.now, MembershipConfig.DEFAULT);
    assertThat(only(Effect.Save.class, next.written())).isEmpty();
    assertThat(next.key).isEqualTo(drawn);
  }

  @Test
  void capsTimesAfterClockWasSetBack() {
    lives();
    Instant back = START.minus(Duration.ofDays(365));
    PeersFixture next = bench.restartedAt(back, MembershipConfig.DEFAULT);
    assertThat(next.directory.view(any -> ""))
        .allSatisfy(row -> {
          assertThat(row.firstSeen()).isBeforeOrEqualTo(back);
          assertThat(row.lastSeen().orElse(back)).isBeforeOrEqualTo(back);
          assertThat(row.reachedAt().orElse(back)).isBeforeOrEqualTo(back);
        });
    assertThat(next.directory.lists().listFor(peer(9_000), 100, back).peers()).isNotEmpty();
  }

  @Test
  void dialsAnchorsOfLastRunFirst() {
    bench.starts();
    for (int i = 1; i <= 100; i++) {
      bench.reached(info(i));
    }
    List<PeerId> anchors = List.of(peer(40), peer(30), peer(20), peer(10));
    bench.save(anchors);
    assertThat(bench.disk.values().stream().filter(row -> row.anchor() > 0))
        .extracting(StoredPeer::anchor)
        .containsExactlyInAnyOrder(1, 2, 3, 4);
    // A run without any link keeps the anchors.
    PeersFixture lonely = bench.restartedAt(bench.now, MembershipConfig.DEFAULT);
    lonely.directory.save(List.of(), lonely.out());
    PeersFixture next = lonely.restartedAt(bench.now, MembershipConfig.DEFAULT);
    assertThat(
            next.directory
                .candidates()
                .draw(8, false, List.of(), any -> false, next.now)
                .subList(0, 4))
        .extracting(PeerInfo::id)
        .containsExactlyInAnyOrderElementsOf(anchors);
    next.directory.save(List.of(peer(1)), next.out());
    next.written();
    assertThat(next.disk.values().stream().filter(row -> row.anchor() > 0))
        .extracting(row -> row.info().id())
        .containsExactly(peer(1));
  }

  @Test
  void deletesRowsWithoutPlaceFromDisk() {
    lives();
    PeersFixture small =
        bench.restartedAt(bench.now, MembershipConfig.DEFAULT.withMaxPeers(40).withMaxDeparted(1));
    small.passes(Duration.ofSeconds(6));
    assertThat(small.directory.known()).isBetween(10, 40);
    assertThat(small.disk).hasSize(small.directory.known() + 1);
  }

  @Test
  void memoryAndDiskAgree() {
    lives();
    bench.save(List.of());
    Map<PeerId, NodeStatus.PeerView> rows =
        bench.directory.view(any -> "").stream()
            .collect(Collectors.toMap(row -> row.info().id(), Function.identity()));
    assertThat(bench.disk.values().stream().filter(TableFileTest::hasDeparted)).hasSize(2);
    assertThat(
            bench.disk.values().stream()
                .filter(row -> !hasDeparted(row))
                .map(row -> row.info().id()))
        .containsExactlyInAnyOrderElementsOf(rows.keySet());
  }

  private static boolean hasDeparted(StoredPeer row) {
    return row.standing() == StoredPeer.Standing.DEPARTED;
  }
}
