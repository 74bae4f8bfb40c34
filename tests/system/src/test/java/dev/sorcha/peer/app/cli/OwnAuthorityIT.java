package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.node.NodeProcess;
import dev.sorcha.peer.support.OpenSsl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A network whose certificates a company's own authority signs, here openssl. */
@Tag("system")
final class OwnAuthorityIT {

  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path root;
  private final List<NodeProcess> running = new ArrayList<>();

  @BeforeEach
  void makeAuthority() throws Exception {
    assumeTrue(OpenSsl.isThere(), "needs openssl");
    OpenSsl.run(
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=Company",
        "-days",
        "30",
        "-keyout",
        at("ca.key"),
        "-out",
        at("ca.pem"));
  }

  @AfterEach
  void end() {
    running.forEach(NodeProcess::close);
  }

  private String at(String name) {
    return root.resolve(name).toString();
  }

  private void sign(String name) throws Exception {
    OpenSsl.run(
        "x509",
        "-req",
        "-in",
        at(name + ".csr"),
        "-CA",
        at("ca.pem"),
        "-CAkey",
        at("ca.key"),
        "-days",
        "30",
        "-copy_extensions",
        "copy",
        "-ext",
        "subjectAltName",
        "-out",
        at(name + ".pem"));
  }

  /** Writes a configuration that asks no public server. */
  private Path configure(String name, String certificate) throws IOException {
    return Files.writeString(
        root.resolve(name + ".yaml"),
        """
        Network: acme
        Security:
          TrustedCAs: %s
        %s
        NetworkAddress:
          StunServers: []
          HttpLookupServices: []
          PortMapping: false
        """
            .formatted(at("ca.pem"), certificate.indent(2).stripTrailing()));
  }

  private NodeProcess run(String name, String... options) throws IOException {
    List<String> all = new ArrayList<>(List.of("--config", at(name + ".yaml")));
    all.addAll(List.of(options));
    NodeProcess node = NodeProcess.run(root.resolve(name), all.toArray(String[]::new));
    running.add(node);
    assertThat(node.isReady()).as(node.output()).isTrue();
    return node;
  }

  private String command(String node, String... arguments) {
    return CommandRun.in(root.resolve(node), arguments).succeeded().out();
  }

  private String idOf(String node) {
    return command(node, "cert", "show", "--config", at(node + ".yaml"))
        .replaceFirst("(?s).*peer ID +([0-9a-f]{64}).*", "$1");
  }

  @Test
  void nodesWithSignedCertificatesExchangeTransactions() throws Exception {
    Files.writeString(
        root.resolve("lab-1.csr"),
        command("lab-1", "cert", "request", "--network", "acme", "--name", "lab-1"));
    sign("lab-1");
    configure("lab-1", "CertificatePath: " + at("lab-1.pem"));
    assertThat(command("lab-1", "cert", "show", "--config", at("lab-1.yaml")))
        .contains("lab-1 of acme, full", "CN=Company", "(in 29 d)")
        .doesNotContain("problem");

    // The second node has an RSA key that the company made, in a PFX file.
    OpenSsl.run(
        "req",
        "-new",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=lab-2",
        "-addext",
        "extendedKeyUsage=serverAuth,clientAuth",
        "-keyout",
        at("lab-2.key"),
        "-out",
        at("lab-2.csr"));
    sign("lab-2");
    OpenSsl.run(
        "pkcs12",
        "-export",
        "-in",
        at("lab-2.pem"),
        "-inkey",
        at("lab-2.key"),
        "-certfile",
        at("ca.pem"),
        "-passout",
        "pass:of the file",
        "-out",
        at("lab-2.pfx"));
    configure(
        "lab-2", "CertificatePath: " + at("lab-2.pfx") + "\nCertificatePassword: of the file");

    String first = run("lab-1").peerAddress();
    run("lab-2", "--bootstrap", first);
    configure("stranger", "Trust: open");
    run("stranger", "--bootstrap", first);
    Path body = Files.writeString(root.resolve("body"), "for both");
    command("lab-2", "submit", body.toString());
    String hash = CommandRun.of("hash", body.toString()).out().substring(0, 64);
    await().atMost(SOON).until(() -> has("lab-1", hash));
    assertThat(command("lab-1", "peers", "--output", "json")).contains(idOf("lab-2"));
    await()
        .atMost(SOON)
        .untilAsserted(() ->
            assertThat(CommandRun.of("health", "--data-dir", at("stranger")).out())
                .contains("network."));
    assertThat(has("stranger", hash)).isFalse();
  }

  private boolean has(String node, String hash) {
    return CommandRun.of("tx", hash, "--data-dir", at(node)).exitCode() == 0;
  }
}
