package dev.sorcha.peer.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DisplayNameFileTest {

  private static final PeerId DEPOT = new PeerId("a".repeat(64));
  private static final Map<PeerId, String> MEMBERS = Map.of(DEPOT, "depot");

  @TempDir Path folder;

  private Map<PeerId, String> start(Map<PeerId, String> claimed, Map<PeerId, String> members) {
    return new DisplayNameFile(folder).complete(claimed, members);
  }

  @Test
  void nameOfAnAbsentMemberOutlastsARestartUntilItChanges() {
    start(Map.of(DEPOT, "東京 倉庫"), MEMBERS);
    assertThat(start(Map.of(), MEMBERS)).containsEntry(DEPOT, "東京 倉庫");

    start(Map.of(DEPOT, "host-7"), MEMBERS);
    assertThat(start(Map.of(), MEMBERS)).isEmpty();
  }

  @Test
  void nameOfARemovedMemberIsForgotten() {
    start(Map.of(DEPOT, "東京倉庫"), MEMBERS);

    assertThat(start(Map.of(), Map.of())).isEmpty();
    assertThat(start(Map.of(), MEMBERS)).isEmpty();
  }

  @Test
  void networkWithoutDisplayNamesHasNoFile() {
    start(Map.of(DEPOT, "host-7"), MEMBERS);

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void damagedLinesAreIgnored() throws IOException {
    Files.writeString(
        folder.resolve(DisplayNameFile.NAME), "\0\0\nx y\n" + DEPOT.hex() + " Müller\u001b\n");

    assertThat(start(Map.of(), MEMBERS)).isEqualTo(Map.of(DEPOT, "Müller"));
  }

  @Test
  void openNetworkKeepsALimitedNumberOfClaims() {
    new DisplayNameFile(folder).complete(Map.of(DEPOT, "depot"));
    assertThat(new DisplayNameFile(folder).complete(Map.of())).containsEntry(DEPOT, "depot");

    new DisplayNameFile(folder)
        .complete(
            IntStream.range(0, 2 * DisplayNameFile.MAX_CLAIMS)
                .boxed()
                .collect(Collectors.toMap(i -> new PeerId("%064x".formatted(i)), i -> "n" + i)));

    assertThat(new DisplayNameFile(folder).complete(Map.of())).hasSize(DisplayNameFile.MAX_CLAIMS);
  }
}
