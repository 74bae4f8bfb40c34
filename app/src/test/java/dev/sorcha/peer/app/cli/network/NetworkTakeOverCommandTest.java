package dev.sorcha.peer.app.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.app.cli.FakeNode;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

final class NetworkTakeOverCommandTest {

  private static final String KEY =
      "-----BEGIN PRIVATE KEY-----\r\nAAAA\r\n-----END PRIVATE KEY-----\r\n";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void keySavedWithAByteOrderMarkReachesTheNode(String encoding) throws Exception {
    Path file =
        Files.writeString(folder.resolve("ca.key"), "\uFEFF" + KEY, Charset.forName(encoding));
    try (FakeNode node = new FakeNode(folder)) {
      CommandRun run =
          CommandRun.of(
              "network", "take-over", "--key", file.toString(), "--data-dir", node.folder());

      assertThat(run.exitCode()).as(run.err()).isZero();
      assertThat(JsonMapper.shared().readTree(node.delivered().getFirst()).path("key").asString())
          .endsWith(KEY);
    }
  }
}
