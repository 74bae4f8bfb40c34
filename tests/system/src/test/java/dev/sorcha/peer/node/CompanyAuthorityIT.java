package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.app.cli.CommandRun;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.support.OpenSsl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests revocation, renewal and names in a network whose authority is OpenSSL. */
@Tag("system")
final class CompanyAuthorityIT {

  private static final String NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
  private static final String REVOKED_ROW = "out.example.org +[0-9a-f]{10} +revoked";
  private static final String LIST = "RevocationList: @ca.crl";

  @TempDir private Path root;
  @AutoClose private Nodes nodes;

  @BeforeEach
  void makeAuthority() throws Exception {
    assumeTrue(OpenSsl.isThere(), "needs openssl");
    nodes = new Nodes(root);
    write("index.txt", "");
    write(
        "ca.cnf",
        """
        [ca]
        default_ca = company
        [company]
        database = @index.txt
        certificate = @ca.pem
        private_key = @ca.key
        default_md = sha256
        default_crl_days = 30
        unique_subject = no
        """);
    openSsl("req -x509 " + NEW_KEY + " -days 900 -subj /CN=company -keyout @ca.key -out @ca.pem");
    publishList();
  }

  @Test
  void revokedMemberIsShownAsRevokedAndNotAsCrashed() throws Exception {
    PeerNode one = start("one", LIST);
    PeerNode two = start("two", LIST, one);
    PeerNode out = start("out", LIST, one);
    Nodes.awaitReachable(2, one, two, out);

    revoke("out");

    soon(() -> assertThat(Nodes.status(one).reachable()).isOne());
    soon(() -> assertThat(run("one", "members")).containsPattern(REVOKED_ROW));
    assertThat(run("one", "members"))
        .contains("All 2 members are online")
        .doesNotContain("critical");
    assertThat(run("one", "peers")).contains("revoked").doesNotContain("gone");
    soon(() -> assertThat(Nodes.status(one).state()).isEqualTo(NetworkState.ONLINE));
    soon(() -> assertThat(run("out", "health")).contains("network.refused", "has revoked"));
  }

  @Test
  void listReachesEveryNodeAndItsBackups() throws Exception {
    PeerNode one = start("one", LIST);
    PeerNode two = start("two", "", one);
    PeerNode away = start("away", "", two);
    PeerNode out = start("out", "", two);
    Nodes.awaitReachable(3, one, two, away, out);
    away.close();

    revoke("out");
    soon(() -> assertThat(run("two", "members")).containsPattern(REVOKED_ROW));

    // Only a node that was never given the list can pass it on.
    one.close();
    PeerNode back = start("away", "", two);
    soon(() ->
        assertThat(run("away", "members"))
            .containsPattern(REVOKED_ROW)
            // The last summary of the stopped node may or may not have the list.
            .containsPattern(
                "revocations +company, .*: (away.example.org, two.example.org|all members)"));

    back.close();
    two.close();
    run("away", "backup " + root.resolve("backup"));
    run("restored", "restore " + root.resolve("backup"));
    Files.copy(root.resolve("away.pem"), root.resolve("restored.pem"));
    Files.copy(root.resolve("away.key"), root.resolve("restored.key"));
    PeerNode restored = start("restored", "", out);
    soon(() -> assertThat(nodes.read(restored, "events")).containsPattern("revoked the cert"));
    assertThat(Nodes.status(restored).reachable()).isZero();
  }

  @Test
  void renewedCertificateAppliesWithoutARestartAndItsNameSelectsTheMember() throws Exception {
    PeerNode one = start("one", LIST);
    sign("two", NEW_KEY + " -keyout @two.key -days 2");
    PeerNode two = start("two", "", one);
    Nodes.awaitReachable(1, one, two);
    soon(() ->
        assertThat(run("two", "health"))
            .contains("cert.expiring", "two.pem")
            .doesNotContain("node.crt", "invitation"));
    Files.copy(root.resolve("two.pem"), root.resolve("earlier.pem"));

    sign("two", "-key @two.key -days 500");

    soon(() -> assertThat(run("one", "members")).containsPattern("two.example.org .* 499 d"));
    soon(() -> assertThat(run("two", "health")).doesNotContain("cert.expiring"));

    revoke("earlier");
    soon(() -> assertThat(nodes.read(one, "events")).contains("no longer accepted"));
    Nodes.awaitReachable(1, one, two);
    run("two", "publish greetings --text hello");
    for (String reader : new String[] {"one", "two"}) {
      assertThat(run(reader, "members")).contains("two.example.org").doesNotContain("revoked");
      assertThat(
              run(
                  reader,
                  "subscribe greetings --last 1 --count 1 --timeout 30s --origin"
                      + " two.example.org"))
          .contains("hello");
    }

    sign("two", NEW_KEY + " -keyout @two.key -days 600");
    soon(() -> assertThat(run("two", "health")).contains("security.file-unreadable", "restart"));
  }

  @Test
  void revokedRenewalAlsoEndsTheEarlierCertificateOfItsKeyButNoLaterOne() throws Exception {
    PeerNode one = start("one", LIST);
    PeerNode out = start("out", "", one);
    Nodes.awaitReachable(1, one, out);
    Files.copy(root.resolve("out.pem"), root.resolve("thief.pem"));
    Files.copy(root.resolve("out.key"), root.resolve("thief.key"));
    awaitNextSecond();
    sign("out", "-key @out.key -days 500");
    soon(() -> assertThat(run("one", "members")).containsPattern("out.example.org .* 499 d"));
    revoke("out");
    soon(() -> assertThat(run("one", "members")).containsPattern(REVOKED_ROW));
    out.close();
    one.close();

    PeerNode again = start("one", LIST);
    PeerNode thief = start("thief", "", again);

    soon(() -> assertThat(nodes.read(again, "events")).contains("revoked a later certificate"));
    assertThat(Nodes.status(again).reachable()).isZero();

    thief.close();
    sign("out", "-key @out.key -days 100");
    Nodes.awaitReachable(1, again, start("out", "", again));
  }

  /** The dates in certificates have no fractions of a second. */
  private static void awaitNextSecond() {
    long second = Instant.now().getEpochSecond();
    soon(() -> assertThat(Instant.now().getEpochSecond()).isGreaterThan(second));
  }

  private PeerNode start(String name, String setting, PeerNode... bootstrap) throws Exception {
    if (Files.notExists(root.resolve(name + ".pem"))) {
      sign(name, NEW_KEY + " -days 365 -keyout @" + name + ".key");
    }
    Path file =
        write(
            name + ".yaml",
            "Security: {TrustedCAs: @ca.pem, CertificatePath: @%s.pem, KeyPath: @%1$s.key, %s}"
                .formatted(name, setting));
    SecuritySettings security =
        Configuration.of(file, Map.of(), new ConfigOptions()).settings().security();
    return nodes.start(
        nodes
            .settings(name, bootstrap)
            .with(changes -> {
              changes.security = security;
              changes.localListeners = true;
            }));
  }

  private void sign(String name, String options) throws Exception {
    openSsl(
        "req -x509 -CA @ca.pem -CAkey @ca.key -addext basicConstraints=CA:FALSE -out @next -subj"
            + " /CN=%s.example.org %s".formatted(name, options));
    replace(name + ".pem");
  }

  private void revoke(String name) throws Exception {
    openSsl("ca -config @ca.cnf -revoke @" + name + ".pem");
    publishList();
  }

  private void publishList() throws Exception {
    openSsl("ca -config @ca.cnf -gencrl -out @next");
    replace("ca.crl");
  }

  private void replace(String file) throws Exception {
    Files.move(root.resolve("next"), root.resolve(file), StandardCopyOption.ATOMIC_MOVE);
  }

  private void openSsl(String arguments) throws Exception {
    OpenSsl.run(withPaths(arguments).split(" ", -1));
  }

  private Path write(String file, String text) throws Exception {
    return Files.writeString(root.resolve(file), withPaths(text));
  }

  private String withPaths(String text) {
    return text.replace("@", root + "/");
  }

  private String run(String folder, String command) {
    CommandRun run =
        CommandRun.of((command + " --data-dir " + root.resolve(folder)).split(" ", -1));
    return (run.out() + run.err()).replaceAll("\n +", " ");
  }

  private static void soon(ThrowingRunnable assertion) {
    await().atMost(Nodes.SOON).untilAsserted(assertion);
  }
}
