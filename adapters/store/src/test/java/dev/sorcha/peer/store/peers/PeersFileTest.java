package dev.sorcha.peer.store.peers;

import static dev.sorcha.peer.store.peers.KeptPeers.departed;
import static dev.sorcha.peer.store.peers.KeptPeers.heardOf;
import static dev.sorcha.peer.store.peers.KeptPeers.id;
import static dev.sorcha.peer.store.peers.KeptPeers.time;
import static dev.sorcha.peer.store.peers.KeptPeers.tried;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.Ban;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.StoredPeer.Standing;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.engine.LogLines;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.StoreWriter;
import dev.sorcha.peer.store.sql.BestEffortFile;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The peer table survives a restart. */
final class PeersFileTest {

  @TempDir Path folder;

  @Test
  void restoresPeersOfEveryStanding() throws Exception {
    save(put(heardOf(1), tried(2), departed(3)));

    assertThat(stored().peers()).containsExactlyInAnyOrder(heardOf(1), tried(2), departed(3));
  }

  @Test
  void doesNotRestoreRemovedPeers() throws Exception {
    save(
        put(heardOf(1), tried(2), departed(3), heardOf(4)),
        new Change.Peers(List.of(id(1), id(2), id(3), id(99)), List.of()));

    assertThat(stored().peers()).containsExactly(heardOf(4));
  }

  @Test
  void restoresAPeerAddedAfterItsRemoval() throws Exception {
    save(
        put(tried(1), tried(2)),
        new Change.Peers(List.of(id(1)), List.of()),
        put(heardOf(1)),
        new Change.Peers(List.of(id(2)), List.of(heardOf(2))));

    assertThat(stored().peers()).containsExactly(heardOf(2), heardOf(1));
  }

  @Test
  void storesAPeerOnceWhenItsStandingChanges() throws Exception {
    save(put(heardOf(1), tried(2), departed(3)), put(tried(1), departed(2), heardOf(3)));

    assertThat(stored().peers()).containsExactlyInAnyOrder(tried(1), departed(2), heardOf(3));
    assertThat(ask("SELECT count(*) FROM peers")).isEqualTo("2");
    assertThat(ask("SELECT count(*) FROM departed_peers")).isEqualTo("1");
  }

  @Test
  void restoresPeersLastSeenFirst() throws Exception {
    List<StoredPeer> many = IntStream.rangeClosed(1, 1_000).mapToObj(KeptPeers::heardOf).toList();
    save(new Change.Peers(List.of(), many));

    assertThat(stored().peers()).isEqualTo(many.reversed());
  }

  @Test
  void restoresOnlyTheTwentyThousandLastSeenPeers() throws Exception {
    save(put(heardOf(1)));
    run(
        "WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 20010)"
            + " INSERT INTO peers (peer_id, address, port, first_seen, last_seen)"
            + " SELECT printf('%064x', i), '192.0.2.1', 5001, 0, i FROM n");

    List<StoredPeer> peers = stored().peers();

    assertThat(peers).hasSize(20_000);
    assertThat(peers.getFirst()).isEqualTo(heardOf(1));
    assertThat(peers.get(1).info().id()).isEqualTo(id(20_010));
    assertThat(peers.getLast().lastSeen()).contains(Instant.ofEpochMilli(12));
  }

  @Test
  void storesReplacesAndRemovesReputations() throws Exception {
    Instant at = Instant.ofEpochMilli(5_000);
    Reputation banned =
        Reputation.ofBanned(
            new Ban(
                id(1),
                Optional.of(new PeerAddress("192.0.2.7", 5001)),
                "floods; 'quoted'",
                at,
                Optional.of(at.plusSeconds(9)),
                3,
                Optional.of(new NetGroup("192.0/16"))));
    Reputation again = bannedForGood(1);
    Reputation other = new Reputation(id(2), 10, 2, Optional.of(at), Optional.empty());
    save(new Change.Reputations(List.of(), List.of(banned, other)));
    assertThat(stored().reputations()).containsExactly(banned, other);
    save(
        new Change.Reputations(List.of(), List.of(again)),
        new Change.Reputations(List.of(id(2)), List.of()));

    assertThat(stored().reputations()).containsExactly(again);
  }

  private static Reputation bannedForGood(int number) {
    Instant at = Instant.ofEpochMilli(6_000);
    return Reputation.ofBanned(
        Ban.byOperator(id(number), Optional.empty(), "", at, Optional.empty()));
  }

  @Test
  void reportsWhetherABanIsWritten() throws Exception {
    try (OpenStore open = OpenStore.in(folder);
        Connection shell = OpenStore.shell(folder.resolve(FileNames.PEERS))) {
      open.store.save(new Change.Reputations(List.of(), List.of(bannedForGood(1))));
      assertThat(open.store.bansWritten().get(30, TimeUnit.SECONDS)).isTrue();
      assertThat(OpenStore.ask(shell, "SELECT count(*) FROM reputations")).isEqualTo("1");

      OpenStore.run(shell, "BEGIN IMMEDIATE");
      open.store.save(new Change.Reputations(List.of(id(1)), List.of()));
      assertThat(open.store.bansWritten().get(30, TimeUnit.SECONDS)).isFalse();
    }
  }

  @Test
  void flushesOnlyWhatAnOperatorWaitsFor() throws Exception {
    Database database = Database.small(file(), Schema.PEERS);
    Connection writer = database.openWriter();
    try (BestEffortFile peers = new BestEffortFile(database, writer)) {
      PeersFile.save(peers, new Change.Reputations(List.of(), List.of(bannedForGood(1))));
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).isEqualTo("2");

      PeersFile.save(peers, put(heardOf(1)));
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).isEqualTo("1");

      PeersFile.save(peers, new Change.Forget(id(1)));
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).isEqualTo("2");

      PeersFile.save(peers, put(heardOf(1)));
      PeersFile.save(peers, new Change.Reputations(List.of(id(1)), List.of()));
      assertThat(OpenStore.ask(writer, "PRAGMA synchronous")).isEqualTo("2");
    }
  }

  @Test
  void forgottenPeerLosesItsRowAndItsPin() throws Exception {
    save(
        put(heardOf(1)),
        new Change.Pin(new PeerAddress("a", 1), id(1)),
        new Change.Pin(new PeerAddress("b", 1), id(2)),
        new Change.Forget(id(1)));

    assertThat(stored().peers()).isEmpty();
    assertThat(stored().pins()).extracting(it -> it.address().host()).containsExactly("b");
  }

  @Test
  void keepsTheLastKey() throws Exception {
    save(new Change.TableKey(5), new Change.TableKey(Long.MIN_VALUE));

    assertThat(stored().tableKey()).contains(Long.MIN_VALUE);
  }

  /** Extreme times of the core do not stop the store. */
  @Test
  void limitsExtremeTimes() throws Exception {
    StoredPeer odd =
        new StoredPeer(
            departed(1).info(),
            Standing.DEPARTED,
            false,
            "",
            Instant.MIN,
            Optional.of(Instant.MIN),
            Optional.empty(),
            0,
            false,
            0,
            Optional.of(Instant.MAX));
    save(put(odd));

    StoredPeer read = stored().peers().getFirst();
    assertThat(read.firstSeen()).isEqualTo(Instant.EPOCH);
    assertThat(read.lastSeen()).isEmpty();
    assertThat(read.nextTry()).contains(Instant.parse("9999-12-31T23:59:59.999Z"));
  }

  @Test
  void writesTheOriginalServicesColumnsInTheirFormat() throws Exception {
    save(put(tried(2)));

    assertThat(
            ask(
                "SELECT concat_ws(' ', peer_id, address, port, supported_protocols, first_seen,"
                    + " last_seen, failure_count, capabilities, is_bootstrap) FROM peers"))
        .isEqualTo(
            id(2)
                + " 2001:db8::7 65535 [\"GrpcStream\",\"Grpc\",\"Rest\"] "
                + time(1).toEpochMilli()
                + " "
                + time(2).toEpochMilli()
                + " 3 {\"supports_streaming\":true,\"supports_transaction_distribution\":true,"
                + "\"max_transaction_size\":2147483647} 1");
  }

  @Test
  void storesZeroForAPeerNeverSeen() throws Exception {
    save(put(departed(3)));

    assertThat(ask("SELECT last_seen FROM departed_peers")).isEqualTo("0");
  }

  /** Another program may know only the original services' table. */
  @Test
  void readsARowWithOnlyTheOriginalColumns() throws Exception {
    save(new Change.TableKey(1));
    run(
        "INSERT INTO peers (peer_id, address, port, supported_protocols, first_seen, last_seen,"
            + " failure_count, capabilities, is_bootstrap) VALUES ('"
            + id(1)
            + "', '192.0.2.1', 5001, NULL, 1, 0, NULL, NULL, NULL)");

    assertThat(stored().peers())
        .containsExactly(
            new StoredPeer(
                new PeerInfo(id(1), "192.0.2.1", 5001, List.of(), new Capabilities(false, true, 0)),
                Standing.NEW,
                false,
                "",
                Instant.ofEpochMilli(1),
                Optional.empty(),
                Optional.empty(),
                0,
                false,
                0,
                Optional.empty()));
  }

  /** The trigger makes the second of three rows fail. */
  @Test
  void savesAChangeWhollyOrNotAtAll() throws Exception {
    save(put(tried(9)));
    run(
        "CREATE TRIGGER bad BEFORE INSERT ON peers WHEN NEW.peer_id = '"
            + id(2)
            + "' BEGIN SELECT RAISE(ABORT, 'not this one'); END");
    try (LogLines log = LogLines.of(BestEffortFile.class);
        OpenStore open = OpenStore.in(folder)) {
      open.store.save(
          new Change.Peers(List.of(id(9)), List.of(heardOf(1), heardOf(2), heardOf(3))));
      open.store.save(put(heardOf(2)));
      open.settle();
      open.accept(OpenStore.transaction("goes on"));
      open.store.save(put(heardOf(4)));
      open.store.close();

      assertThat(log.warnings()).singleElement().asString().contains("not this one");
    }
    assertThat(stored().peers()).containsExactlyInAnyOrder(tried(9), heardOf(4));
  }

  @Test
  void savesBodiesWhileAnotherProgramLocksThePeerList() throws Exception {
    save(put(tried(9)));
    try (LogLines log = LogLines.of(BestEffortFile.class);
        OpenStore open = OpenStore.in(folder);
        Connection shell = OpenStore.shell(file())) {
      OpenStore.run(shell, "BEGIN IMMEDIATE");
      open.store.save(put(heardOf(1)));
      open.store.save(put(heardOf(2)));
      await().until(() -> !log.warnings().isEmpty());
      open.accept(OpenStore.transaction("goes on"));
      OpenStore.run(shell, "ROLLBACK");
      open.store.save(put(heardOf(3)));
      open.store.close();

      assertThat(log.warnings()).hasSize(1);
    }
    assertThat(stored().peers()).contains(tried(9), heardOf(3)).doesNotContain(heardOf(1));
  }

  @Test
  void logsRefusedChangesBrieflyAndWithoutTheKey() throws Exception {
    try (LogLines log = LogLines.of(StoreWriter.class)) {
      OpenStore open = OpenStore.in(folder);
      open.close();
      open.store.save(new Change.TableKey(123_456_789));
      open.store.save(put(heardOf(1), heardOf(2)));

      assertThat(log.warnings())
          .containsExactly(
              "cannot save the key of the peer table: the store is closed",
              "cannot save 2 changed and 0 removed peers: the store is closed");
    }
  }

  @Test
  void keepsTheUrlOfAPeerAndOfAPin() throws Exception {
    PeerAddress url = PeerAddress.parse("wss://hub.example.org:8443/peer");
    StoredPeer plain = heardOf(1);
    StoredPeer hub =
        new StoredPeer(
            plain.info().at(url),
            plain.standing(),
            plain.firstHand(),
            plain.source(),
            plain.firstSeen(),
            plain.lastSeen(),
            plain.reachedAt(),
            plain.failures(),
            plain.bootstrap(),
            plain.anchor(),
            plain.nextTry(),
            plain.transport());

    save(put(hub), new Change.Pin(url, hub.info().id()));

    StoredState stored = stored();
    assertThat(stored.peers()).containsExactly(hub);
    assertThat(stored.pins()).extracting(BootstrapNode::address).containsExactly(url);
  }

  private static Change.Peers put(StoredPeer... peers) {
    return new Change.Peers(List.<PeerId>of(), List.of(peers));
  }

  private Path file() {
    return folder.resolve(FileNames.PEERS);
  }

  private void save(Change... changes) throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      for (Change change : changes) {
        open.store.save(change);
      }
    }
  }

  private StoredState stored() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      return open.storedState();
    }
  }

  private void run(String sql) throws Exception {
    try (Connection shell = OpenStore.shell(file())) {
      OpenStore.run(shell, sql);
    }
  }

  private String ask(String sql) throws Exception {
    try (Connection shell = OpenStore.shell(file())) {
      return OpenStore.ask(shell, sql);
    }
  }
}
