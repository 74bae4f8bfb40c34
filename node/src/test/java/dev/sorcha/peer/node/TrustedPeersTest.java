package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Setting;
import dev.sorcha.peer.node.enrollment.Networks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrustedPeersTest {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"false, 6400MB", "true, 100MB"})
  @Tag("system")
  void memberShowsTheRaisedByteLimitUnlessItsNetworkIsStillOpen(boolean open, String limit)
      throws Exception {
    List<Setting> defaults = Configuration.of(new ConfigOptions()).origins();
    try (Nodes nodes = new Nodes(folder)) {
      NodeSettings member =
          nodes
              .settings("elm")
              .with(changes -> {
                changes.localListeners = true;
                changes.origins = defaults;
              });
      Networks.create(member.dataDir(), "acme", "elm", List.of(), open, "", Duration.ofDays(90));

      assertThat(nodes.read(nodes.start(member), "config"))
          .contains("\"Limits.BytesPerMinute\",\"value\":\"" + limit + "\"");
    }
  }
}
