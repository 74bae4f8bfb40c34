package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.Purpose;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.node.datadir.PurposeFile;
import dev.sorcha.peer.node.enrollment.Networks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PurposesTest {

  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void startWithoutAPurposeIsRefusedUntilItIsDropped(Purpose purpose) throws Exception {
    Purposes.require(folder, Set.of(purpose));
    Purposes.require(folder, Set.of(purpose));

    assertThatThrownBy(() -> Purposes.require(folder, Set.of()))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("--drop " + purpose.word());

    Purposes.drop(folder, List.of(purpose));
    Purposes.require(folder, Set.of());
  }

  @Test
  void validationIsRemembered() {
    NodeSettings validating =
        NodeSettings.defaults("elm", folder)
            .with(changes -> changes.gossip = changes.gossip.withValidates(true));

    assertThat(Purpose.of(validating)).containsExactly(Purpose.VALIDATION);
  }

  @Test
  void droppingOnePurposeKeepsTheOthers() throws Exception {
    Purposes.require(folder, Set.of(Purpose.ARCHIVE));
    Purposes.require(folder, Set.of(Purpose.ARCHIVE, Purpose.ALLOW_LIST));

    Purposes.drop(folder, List.of(Purpose.ARCHIVE));

    assertThatThrownBy(() -> Purposes.require(folder, Set.of()))
        .hasMessageContaining("--drop allow-list")
        .hasMessageNotContaining("--drop archive");
  }

  @Test
  void damagedFileIsNotTakenForNoPurpose() throws Exception {
    for (String damaged : List.of("", "archivd\n", "\0\0\0\0")) {
      Files.writeString(folder.resolve(PurposeFile.NAME), damaged);

      assertThatThrownBy(() -> Purposes.require(folder, Set.of()))
          .hasMessageContaining("is damaged");
    }
  }

  @Test
  @Tag("system")
  void closedMemberDoesNotStartAsAnOpenNode() throws Exception {
    try (Nodes nodes = new Nodes(folder)) {
      NodeSettings member = nodes.settings("elm");
      Networks.create(member.dataDir(), "acme", "elm", List.of(), false, "", Duration.ofDays(90));
      nodes.start(member).close();
      SecuritySettings open =
          new SecuritySettings(
              "",
              Optional.of(SecuritySettings.Trust.OPEN),
              Optional.empty(),
              Optional.empty(),
              "",
              Optional.empty(),
              Optional.empty(),
              "");

      assertThatThrownBy(() -> nodes.start(member.with(changes -> changes.security = open)))
          .hasMessageContaining("--drop members-only");

      Files.move(member.dataDir().resolve("network"), folder.resolve("lost"));
      assertThatThrownBy(() -> nodes.start(member))
          .hasMessageContaining("--drop private-network")
          .hasMessageNotContaining("members-only");

      Purposes.drop(member.dataDir(), List.of(Purpose.PRIVATE_NETWORK));
      nodes.start(member);
    }
  }

  @Test
  void incompleteMembershipIsRefusedEvenWithoutARecordedPurpose() throws Exception {
    try (Nodes nodes = new Nodes(folder)) {
      NodeSettings member = nodes.settings("elm");
      Networks.create(member.dataDir(), "acme", "elm", List.of(), false, "", Duration.ofDays(90));
      // Folders of older versions have no such file.
      Files.deleteIfExists(member.dataDir().resolve(PurposeFile.NAME));
      Files.delete(member.dataDir().resolve("network/network.json"));

      assertThatThrownBy(() -> nodes.start(member)).hasMessageContaining("network.json is missing");
    }
  }

  @Test
  @Tag("system")
  void archiveNodeDoesNotStartWithoutItsSetting() throws Exception {
    try (Nodes nodes = new Nodes(folder)) {
      NodeSettings ordinary = nodes.settings("elm");
      NodeSettings archive =
          ordinary.with(changes -> changes.retention = ordinary.retention().withArchive(true));
      nodes.start(archive).close();

      assertThatThrownBy(() -> nodes.start(ordinary))
          .isInstanceOfSatisfying(
              StartException.class, refused -> assertThat(refused.exitCode()).isEqualTo(78))
          .hasMessageContaining("Retention.Archive");
      nodes.start(archive);
    }
  }
}
