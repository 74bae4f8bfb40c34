package dev.sorcha.peer.app.cli.credentials;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.support.OpenSsl;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests and shows certificates of nodes that do not run. */
final class CertCommandTest {

  @TempDir private Path folder;

  private CommandRun cert(String... words) {
    String[] all = new String[words.length + 3];
    all[0] = "cert";
    System.arraycopy(words, 0, all, 1, words.length);
    all[words.length + 1] = "--data-dir";
    all[words.length + 2] = folder.resolve("node").toString();
    return CommandRun.of(all);
  }

  @Test
  @Tag("system")
  void requestNamesUsagesNetworkAndMember() throws Exception {
    assumeTrue(OpenSsl.isThere(), "needs openssl");
    CommandRun run = cert("request", "--network", "acme", "--name", "lab-2");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err()).contains("created a new key");
    Path file = Files.writeString(folder.resolve("lab-2.csr"), run.out());
    assertThat(OpenSsl.run("req", "-in", file.toString(), "-noout", "-text", "-verify"))
        .contains(
            "verify OK",
            "lab-2",
            "URI:sorcha://acme/full/lab-2",
            "TLS Web Server Authentication, TLS Web Client Authentication");
    CommandRun again = cert("request");
    assertThat(again.err()).isEmpty();
    assertThat(publicKey(again.out())).isEqualTo(publicKey(run.out()));
  }

  @Test
  void requestCanAskForTheReadOnlyRole() throws Exception {
    CommandRun run = cert("request", "--network", "acme", "--name", "audit", "--role", "read-only");

    Path file = Files.writeString(folder.resolve("audit.csr"), run.out());
    assertThat(OpenSsl.run("req", "-in", file.toString(), "-noout", "-text"))
        .contains("URI:sorcha://acme/read-only/audit");
  }

  @ParameterizedTest
  @CsvSource({"readonly, expected: full or read-only", "read-only, needs --network and --name"})
  void requestRefusesARoleThatItCannotWrite(String role, String message) {
    CommandRun run = cert("request", "--role", role);

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(message);
    assertThat(run.out()).isEmpty();
  }

  private String publicKey(String request) throws Exception {
    Path file = Files.writeString(folder.resolve("any.csr"), request);
    return OpenSsl.run("req", "-in", file.toString(), "-noout", "-pubkey");
  }

  @ParameterizedTest
  @CsvSource({"--network, Acme Ltd", "--name, lab 2"})
  void requestRefusesOtherNames(String option, String value) {
    CommandRun run = cert("request", option, value);

    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).contains(option + ": '" + value + "' (expected: ");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void showNamesHolderAuthorityAndEnd() {
    assertThat(cert("show").err()).contains("node.crt is not there", "--data-dir");
    cert("request");

    CommandRun shown = cert("show");
    assertThat(shown.exitCode()).as(shown.err()).isZero();
    assertThat(shown.out())
        .contains("CN=sorcha-peer", "EC of 256 bits", "its own key: no authority", "9999-12-31");
    var json = CliJson.parse(cert("show", "--output", "json").out().getBytes(UTF_8));
    assertThat(json.path("schema").asString()).isEqualTo("certificate/v1");
    assertThat(shown.out()).contains(json.path("id").asString());
  }

  @Test
  void showOfAMemberNamesItsNetwork() {
    CommandRun created =
        CommandRun.of("network", "create", "acme", "--data-dir", folder.resolve("node").toString());
    assertThat(created.exitCode()).as(created.err()).isZero();

    assertThat(cert("show").out())
        .contains("first of acme, full", "Authority of acme", "(in 89 d)");
  }

  @Test
  void withoutASubcommandTheHelpIsTheError() {
    CommandRun run = CommandRun.of("cert");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("Usage: sorcha-peer cert", "request", "show");
  }
}
