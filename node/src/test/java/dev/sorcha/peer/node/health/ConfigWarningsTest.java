package dev.sorcha.peer.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.node.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigWarningsTest {

  private static final InstantSource NOW = InstantSource.system();

  /** The certificate that a node makes for itself has the last date that the format knows. */
  private static final InstantSource AFTER_THE_LAST_DATE =
      InstantSource.fixed(Instant.parse("+10000-01-02T00:00:00Z"));

  @TempDir private Path folder = Path.of("");

  private List<String> warnings(boolean running, InstantSource clock, String... lines)
      throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("peer.yaml"),
            "data-dir: "
                + folder.resolve("data")
                + "\nlisten-address: 127.0.0.1\napi-port: 0\napi-grpc-port: 0\ntelemetry-port: 0\n"
                + String.join("\n", lines));
    return ConfigWarnings.of(
        Configuration.of(file, Map.of(), new ConfigOptions()).settings(), running, clock);
  }

  @Test
  void ordinaryConfigurationHasNone() throws Exception {
    assertThat(warnings(false, NOW, "listen-port: 0")).isEmpty();
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void notificationTimeoutIsInForceAndGetsNoWarning() throws Exception {
    assertThat(warnings(true, NOW, "transaction-distribution: {notification-timeout: 7}"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "network-address: {front-end-header: forwarded}|FrontEndHeader has no effect",
        "transaction-distribution: {fanout-factor: 2}|reach about 80 % of a large network",
        "peer-discovery: {max-peers-in-list: 3}|MinHealthyPeers: 5, but MaxPeersInList allows only"
            + " 3",
        "peer-discovery: {bootstrap-nodes: ['localhost:0007']}|localhost:7 is this node itself"
      })
  void faultIsNamed(String line, String expected) throws Exception {
    assertThat(warnings(true, NOW, "listen-port: 7", line))
        .singleElement()
        .asString()
        .contains(expected);
  }

  @Test
  void outdatedRevocationListIsNamed() throws Exception {
    Certificates.Authority authority = Certificates.Authority.root("Acme");
    String line =
        "security: {trusted-cas: %s, revocation-list: %s}"
            .formatted(
                pem("CERTIFICATE", authority.certificate().getEncoded()),
                pem(
                    "X509 CRL",
                    authority
                        .revoke(Certificates.Authority.root("Other").certificate())
                        .getEncoded()));

    assertThat(warnings(true, NOW, line)).isEmpty();
    assertThat(warnings(true, InstantSource.offset(NOW, Duration.ofDays(8)), line))
        .singleElement()
        .asString()
        .contains("was due for an update");
  }

  @Test
  void revocationListAmongTheAuthoritiesIsNamed() throws Exception {
    Certificates.Authority authority = Certificates.Authority.root("Acme");
    Path file = pem("CERTIFICATE", authority.certificate().getEncoded());
    Path list = pem("X509 CRL", authority.revoke(authority.certificate()).getEncoded());
    Files.writeString(file, Files.readString(file) + Files.readString(list));

    assertThat(warnings(true, NOW, "security: {trusted-cas: " + file + "}"))
        .singleElement()
        .asString()
        .contains("move it to Security.RevocationList");
  }

  private Path pem(String type, byte[] content) throws Exception {
    return Files.writeString(
        Files.createTempFile(folder, "", ".pem"),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(type, Base64.getMimeEncoder().encodeToString(content)));
  }

  @Test
  void expiredCertificateIsNamed() throws Exception {
    Path certificate = certificate();
    String line = "security: {trust: open, certificate-path: " + certificate + "}";

    assertThat(warnings(true, NOW, line)).isEmpty();
    assertThat(warnings(true, AFTER_THE_LAST_DATE, line))
        .singleElement()
        .asString()
        .contains("Security.CertificatePath: the certificate '", "' expired on ");
  }

  private Path certificate() throws IOException {
    Path other = Files.createDirectory(folder.resolve("other"));
    var _ = NodeIdentity.loadOrCreate(other);
    return other.resolve("node.crt");
  }
}
