package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that read a configuration without a node. */
final class ConfigCommandsTest {

  private static final Map<String, String> ENVIRONMENT = Map.of("PeerService__NodeId", "oak");

  @TempDir private Path folder = Path.of("");
  private String file = "";

  @BeforeEach
  void write() throws IOException {
    file =
        Files.writeString(
                folder.resolve("peer.yaml"),
                "node-id: elm\ndata-dir: "
                    + folder.resolve("data")
                    + "\nsecurity: {certificate-password: hunter2}\nlisten-port: 1\n")
            .toString();
  }

  private CommandRun run(String... arguments) {
    return CommandRun.with("", ENVIRONMENT, arguments);
  }

  @Test
  void showGivesEachValueWithItsOrigin() {
    CommandRun shown =
        run("config", "show", "--config", file, "--port", "0", "--origin", "--changed");

    assertThat(shown.exitCode()).isZero();
    assertThat(shown.lines().stream().map(line -> line.replaceAll(" +", " ")))
        .containsExactly(
            "NodeId PeerService__NodeId oak",
            "ListenPort --port 0",
            "DataDir " + file + ":2 " + folder.resolve("data"),
            "Security.CertificatePassword " + file + ":3 (hidden)");
  }

  @Test
  void showPrintsAllKeysAsJson() {
    assertThat(run("config", "show", "-o", "json").out())
        .startsWith("{\"schema\":\"config/v1\",")
        .contains("\"key\":\"OfflineMode.MaxQueueSize\"", "\"origin\":\"PeerService__NodeId\"");
  }

  @Test
  void checkAcceptsAValidConfigurationAndStartsNothing() {
    CommandRun checked =
        run(
            "config",
            "check",
            "--config",
            file,
            "--port",
            "0",
            "--api-port",
            "0",
            "--api-grpc-port",
            "0",
            "--telemetry-port",
            "0");

    assertThat(checked.exitCode()).isZero();
    assertThat(checked.lines()).containsExactly("valid, 0 warnings");
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "show"})
  void invalidConfigurationExitsWith78(String command) throws IOException {
    Files.writeString(Path.of(file), "listen-prot: 1\n");

    CommandRun refused = run("config", command, "--config", file);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.CONFIG);
    assertThat(refused.out() + refused.err())
        .contains(file + ":1: listen-prot: unknown key (did you mean ListenPort?)");
  }

  @Test
  void checkRefusesADamagedSecurityFile() throws IOException {
    Path cut = Files.writeString(folder.resolve("ca.pem"), "-----BEGIN CERTIFICATE-----\nMIIB");
    Files.writeString(
        Path.of(file),
        "data-dir: " + folder.resolve("data") + "\nsecurity: {trusted-cas: " + cut + "}");

    CommandRun refused = run("config", "check", "--config", file);

    assertThat(refused.exitCode()).isEqualTo(ExitCode.CONFIG);
    assertThat(refused.out()).contains("error    " + cut, "invalid, 1 error");
  }

  @Test
  void checkReportsErrorsAsJson() throws IOException {
    Files.writeString(Path.of(file), "listen-prot: 1\n");

    assertThat(run("config", "check", "--config", file, "-o", "json").out())
        .startsWith("{\"schema\":\"config-check/v1\",\"errors\":[\"")
        .contains("\"valid\":false");
  }

  @Test
  void schemaIsJson() {
    assertThat(run("config", "schema").out()).startsWith("{").contains("json-schema.org/draft-07");
  }
}
