package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A configuration file in another folder creates a data folder only if that is named. */
final class FirstStartTest {

  private static final String REFUSAL = "is in another folder";

  @TempDir private Path root;

  private Path file;

  /** A path from the working directory to a folder that does not exist. */
  private Path relative;

  @BeforeEach
  void choosePaths() {
    file = root.resolve("peer.yaml");
    relative = Path.of("").toAbsolutePath().relativize(root.resolve("data"));
  }

  private String check(String text, Map<String, String> environment, String... options)
      throws IOException {
    Files.writeString(file, text);
    List<String> arguments = new ArrayList<>(List.of("config", "check", "--config", "" + file));
    arguments.addAll(
        List.of("--port=0", "--api-port=0", "--api-grpc-port=0", "--telemetry-port=0"));
    arguments.addAll(List.of(options));
    CommandRun run = CommandRun.with("", environment, arguments.toArray(String[]::new));
    assertThat(run.exitCode())
        .as(run.err())
        .isEqualTo(run.out().contains(REFUSAL) ? ExitCode.CONFIG : ExitCode.OK);
    return run.out();
  }

  @Test
  void startFromAnotherDirectoryCreatesNoNode() throws IOException {
    // The invalid invitation would end a start that is not refused.
    Files.writeString(file, "data-dir: " + relative + "\nsecurity: {invitation: none}");

    CommandRun run = CommandRun.of("run", "--config", file.toString());

    assertThat(run.exitCode()).isEqualTo(ExitCode.CONFIG);
    assertThat(run.err()).contains(REFUSAL, "add --data-dir " + relative);
    assertThat(relative).doesNotExist();
  }

  @Test
  void defaultFolderIsNotNamed() throws IOException {
    assertThat(check("node-id: elm", Map.of())).contains(REFUSAL, "--data-dir ./peer-data");
  }

  @Test
  void optionVariableOrAbsolutePathNamesTheFolder() throws IOException {
    assertThat(
            List.of(
                check("node-id: elm", Map.of(), "--data-dir", relative.toString()),
                check("node-id: elm", Map.of("SORCHA_PEER_DATA_DIR", relative.toString())),
                check("node-id: elm", Map.of("PeerService__DataDir", relative.toString())),
                check("data-dir: " + root.resolve("data"), Map.of())))
        .noneMatch(out -> out.contains(REFUSAL));
  }

  @Test
  void laterStartsNeedNoName() throws IOException {
    Files.createDirectory(relative);

    assertThat(check("data-dir: " + relative, Map.of())).doesNotContain(REFUSAL);
  }
}
