package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.authority.StatementStore;
import dev.sorcha.peer.node.datadir.StartFiles;
import dev.sorcha.peer.store.disk.FaultyDisk;
import dev.sorcha.peer.store.events.EventFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk cannot read a block of a file that the node can do without. */
@Tag("system")
final class UnreadableFilesIT {

  @TempDir Path folder;

  @AutoClose private final FaultyDisk disk = new FaultyDisk();

  @Test
  void memberListLosesOnlyTheBadBlocksAndIsRepairedByAPeer() throws Exception {
    MemberList.create(folder, 30, 25);
    List<Statement> all = PrivateNetwork.of(folder).orElseThrow().statements().all();
    Path mounted = disk.mount(folder);
    Path file = Path.of("network/statements");
    disk.spoil(mounted.resolve(file), Files.size(folder.resolve(file)) - 1);
    disk.spoil(mounted.resolve(file), 0);
    assertThat(StartFiles.damagedIn(mounted)).hasSize(1);

    StatementStore store = PrivateNetwork.of(mounted).orElseThrow().statements();
    assertThat(store.all()).hasSizeBetween(all.size() - 25, all.size() - 1);
    store.receive(all);

    assertThat(StartFiles.damagedIn(mounted)).isEmpty();
    assertThat(PrivateNetwork.of(mounted).orElseThrow().statements().all()).isEqualTo(all);
    assertThat(PrivateNetwork.of(mounted).orElseThrow().statements().roster().removals())
        .hasSize(25);
  }

  @Test
  void eventLogIsSetAsideAndBeginsAgain() throws Exception {
    record("before");
    disk.spoil(disk.mount(folder.resolve(EventFile.NAME)), 4_096);

    record("after");

    try (EventFile events = EventFile.open(disk.mount(folder))) {
      assertThat(events.after(0, 9)).map(LoggedEvent::code).containsExactly("after");
    }
    assertThat(folder).isDirectoryContaining("glob:**/events.db.corrupt-*");
  }

  private void record(String code) {
    try (EventFile events = EventFile.open(disk.mount(folder))) {
      events.add(Instant.EPOCH, code, "node", "info", Map.of());
    }
  }

  @Test
  void ownCertificateIsIssuedAgain() throws Exception {
    NodeIdentity before = NodeIdentity.loadOrCreate(folder);
    disk.spoil(disk.mount(folder.resolve("node.crt")), 0);

    assertThat(NodeIdentity.loadOrCreate(disk.mount(folder)).id()).isEqualTo(before.id());
  }
}
