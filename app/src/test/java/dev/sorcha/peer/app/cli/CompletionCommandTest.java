package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CompletionCommandTest {

  @ParameterizedTest
  @ValueSource(strings = {"bash", "zsh", "fish"})
  void knowsCommandsAndOptions(String shell) {
    CommandRun run = CommandRun.of("completion", shell);

    assertThat(run.exitCode()).isZero();
    assertThat(run.out()).contains("health", "trace", "data-dir", "sorcha-peer");
  }

  @Test
  void anotherShellIsWrongUsage() {
    assertThat(CommandRun.of("completion", "csh").exitCode()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "submit bod, body.bin",
    "peers --sort lat, latency",
    "explain disk.l, disk.low",
    "events --kind discov, discovery"
  })
  @DisabledOnOs(OS.WINDOWS)
  void bashCompletesValues(String typed, String completed, @TempDir Path folder) throws Exception {
    Files.createFile(folder.resolve("body.bin"));
    Files.writeString(folder.resolve("script"), CommandRun.of("completion", "bash").out());
    // Bash sets these variables when somebody presses the tab key.
    String press =
        """
        . ./script
        COMP_LINE="sorcha-peer $1" COMP_WORDS=(sorcha-peer $1) COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _complete_sorcha-peer
        echo "${COMPREPLY[*]}"
        """;

    Command bash = Command.of("bash", "-c", press, "bash", typed).in(folder).separateErrors();

    assertThat(bash.run().output()).isEqualTo(completed + "\n");
  }
}
