package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.SecuritySettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator replaces the security files of a running node with ones that it cannot read. */
@Tag("system")
final class SecurityFilesIT {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final String FINDING = "security.file-unreadable";

  @TempDir private Path root;

  @Test
  void unreadableFilesAreAFindingAndAnEventUntilTheyLoad() throws Exception {
    Path allowed = Files.writeString(root.resolve("peers.txt"), "a".repeat(64));
    String leaked = Files.writeString(root.resolve("leaked"), "b".repeat(40)).toString();
    Path tokens = Files.createDirectory(root.resolve("elm")).resolve("api.tokens");
    replace(tokens, "old read " + "b".repeat(40), "rw-------");
    try (LocalNodes nodes = new LocalNodes(root)) {
      nodes.start(
          "elm",
          changes ->
              changes.security =
                  new SecuritySettings(
                      "",
                      Optional.empty(),
                      Optional.of(allowed),
                      Optional.empty(),
                      "",
                      Optional.empty(),
                      Optional.empty(),
                      ""));

      replace(tokens, "new read " + "c".repeat(40), "rw-r--r--");
      Files.writeString(allowed, "not an ID");

      await()
          .atMost(SOON)
          .untilAsserted(() ->
              assertThat(nodes.run("elm", "health", "--output", "json").out())
                  .contains(FINDING, "peers.txt, line 1", "chmod 600 on it"));
      await().atMost(SOON).until(() -> nodes.run("elm", "events").out().contains(FINDING));
      assertThat(nodes.run("elm", "status", "--token-file", leaked).exitCode()).isNotZero();

      Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
      Files.writeString(allowed, "d".repeat(64));

      await()
          .atMost(SOON)
          .untilAsserted(() ->
              assertThat(nodes.run("elm", "health", "--output", "json").out())
                  .contains("findings")
                  .doesNotContain(FINDING));
      assertThat(nodes.run("elm", "status", "--token-file", leaked).exitCode()).isNotZero();
    }
  }

  private void replace(Path file, String text, String mode) throws Exception {
    Path draft = Files.writeString(root.resolve("draft"), text + "\n");
    Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString(mode));
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
