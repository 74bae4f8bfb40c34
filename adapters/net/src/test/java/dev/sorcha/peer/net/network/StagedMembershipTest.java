package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StagedMembershipTest {

  @TempDir private Path folder;

  @Test
  void newKeySurvivesALostResponseAndIsNotUsedWithoutAMembership() throws IOException {
    PeerId old = NodeIdentity.loadOrCreate(folder).id();
    PeerId next = new StagedMembership(folder).newKey().id();

    assertThat(new StagedMembership(folder).commit()).isEmpty();

    assertThat(NodeIdentity.loadOrCreate(folder).id()).isEqualTo(old);
    assertThat(new StagedMembership(folder).newKey().id()).isEqualTo(next);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void commitIsCompletedAfterACrashAtAnyStep(int stepsDone) throws IOException {
    PeerId old = NodeIdentity.loadOrCreate(folder).id();
    describe(folder, "old");
    StagedMembership staged = new StagedMembership(folder);
    PeerId next = staged.newKey().id();
    Path stage = staged.prepare();
    describe(stage, "new");
    for (int step = 0; step < stepsDone; step++) {
      switch (step) {
        case 0 -> Files.copy(folder.resolve("node.key"), folder.resolve("network/node.key"));
        case 1 -> Files.delete(folder.resolve("node.crt"));
        case 2 ->
            Files.move(
                stage.resolve("node.key"),
                folder.resolve("node.key"),
                StandardCopyOption.ATOMIC_MOVE);
        case 3 -> Files.move(stage.resolve("node.crt"), folder.resolve("node.crt"));
        default -> Files.move(folder.resolve("network"), folder.resolve("network.old-1"));
      }
    }

    var _ = new StagedMembership(folder).commit();

    assertThat(NodeIdentity.loadOrCreate(folder).id()).isEqualTo(next);
    assertThat(folder.resolve("network/network.json")).hasContent("new");
    assertThat(folder.resolve("network.old-1/network.json")).hasContent("old");
    assertThat(NodeIdentity.loadOrCreate(folder.resolve("network.old-1")).id()).isEqualTo(old);
    assertThat(stage).doesNotExist();
  }

  private static void describe(Path dataDir, String text) throws IOException {
    Files.writeString(
        Files.createDirectories(dataDir.resolve("network")).resolve("network.json"), text);
  }
}
