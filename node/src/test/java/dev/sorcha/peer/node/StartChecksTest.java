package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.node.health.ConfigWarnings;
import dev.sorcha.peer.store.sql.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the check of a configuration with a real start. */
@Tag("system")
final class StartChecksTest {

  private static final String LOCAL =
      """
      data-dir: @data
      listen-address: 127.0.0.1
      listen-port: 0
      api-port: 0
      api-grpc-port: 0
      telemetry-port: 0
      network-address: {stun-servers: [], http-lookup-services: [], port-mapping: false}
      """;

  private final Path folder;

  StartChecksTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    var authority = Certificates.Authority.root("Company");
    KeyPair key = KeyFiles.newKey();
    var certificate = authority.sign(new Certificates.Wish(key));
    String root = KeyFiles.pem(authority.certificate());
    write("ca.pem", root);
    write("cut.pem", root.substring(0, 200));
    write("cut.crl", KeyFiles.pem(authority.revoke(certificate)).substring(0, 100));
    write("own.crl", KeyFiles.pem(authority.revoke(certificate)));
    write("own.pem", KeyFiles.pem(certificate));
    KeyFiles.writeKey(folder.resolve("own.key"), key.getPrivate(), new char[0]);
    KeyFiles.writeKey(folder.resolve("other.key"), KeyFiles.newKey().getPrivate(), new char[0]);
  }

  private Path write(String name, String text) throws Exception {
    return Files.writeString(folder.resolve(name), text);
  }

  private NodeSettings settings(String section) throws Exception {
    Path file = write("peer.yaml", (LOCAL + section).replace("@", folder + "/"));
    return Configuration.of(file, Map.of(), new ConfigOptions()).settings();
  }

  private static List<String> refusals(NodeSettings settings) {
    return StartChecks.refusals(settings, InstantSource.system());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "security: {certificate-path: @own.pem}|no certificate for the key in",
        "security: {certificate-path: @own.pem, key-path: @other.key}|do not belong together",
        "security: {certificate-path: @own.pem, key-path: @own.pem}|no private key",
        "security: {certificate-path: @none.pem}|none.pem",
        "security: {key-path: @own.key}|without Security.CertificatePath",
        "security: {trusted-cas: @cut.pem}|cut.pem",
        "security: {trusted-cas: @own.pem}|which is no authority",
        "security: {trusted-cas: @ca.pem, revocation-list: @cut.crl}|cut.crl",
        "security: {trusted-cas: @ca.pem, revocation-list: @none.crl}|none.crl",
        "security: {allowed-peers: @none.txt}|none.txt",
        "security: {trust: list}|list needs Security.AllowedPeers",
        "security: {invitation: none}|invitation",
        "security: {authority-key: @none.key, authority-certificate: @ca.pem}|none.key",
        "api: {key-path: @own.key}|without Api.CertificatePath",
        "api: {certificate-path: @own.pem, key-path: @other.key}|other.key",
        "api: {tokens: @none.txt}|none.txt"
      })
  void checkRefusesWhatAStartRefusesInTheSameWords(String section, String reason) throws Exception {
    NodeSettings settings = settings(section);

    List<String> refusals = refusals(settings);

    assertThat(refusals).singleElement().asString().contains(reason);
    assertThat(settings.dataDir()).doesNotExist();
    assertThatThrownBy(() -> PeerNode.start(settings, StartupLog.SILENT).close())
        .hasMessageContaining(refusals.getFirst());
  }

  @Test
  void checkAcceptsWhatStartsAndKnowsWhatTheFolderRemembers() throws Exception {
    NodeSettings closed =
        settings(
            "security: {trusted-cas: @ca.pem, certificate-path: @own.pem, key-path: @own.key}");
    assertThat(refusals(closed)).isEmpty();
    PeerNode.start(closed, StartupLog.SILENT).close();
    assertThat(refusals(closed)).isEmpty();

    assertThat(refusals(settings(""))).singleElement().asString().contains("TrustedCAs");
  }

  @ParameterizedTest
  @CsvSource({"user_version = 999, a newer sorcha-peer", "application_id = 7, another program"})
  void databaseOfAnotherProgramIsRefused(String pragma, String reason) throws Exception {
    NodeSettings settings = settings("");
    PeerNode.start(settings, StartupLog.SILENT).close();
    try (Connection database = Database.connect(settings.queueFile(), false);
        Statement change = database.createStatement()) {
      change.execute("PRAGMA " + pragma);
    }

    List<String> refusals = refusals(settings);

    assertThat(refusals).singleElement().asString().contains(reason);
    assertThatThrownBy(() -> PeerNode.start(settings, StartupLog.SILENT).close())
        .hasMessageContaining(refusals.getFirst());
  }

  @Test
  void twoKeysWithOnePortAreRefusedUnlessTheirAddressesDiffer() throws Exception {
    NodeSettings same =
        settings("")
            .with(changes -> {
              changes.port = 5231;
              changes.apiPort = 5231;
            });

    assertThat(refusals(same)).singleElement().asString().contains("ListenPort and ApiPort");
    assertThat(refusals(same.with(changes -> changes.listenHost = "127.0.0.2"))).isEmpty();
  }

  @Test
  void ownCertificateThatPeersWouldRefuseGetsAWarning() throws Exception {
    write("other-ca.pem", KeyFiles.pem(Certificates.Authority.root("Other").certificate()));
    String own =
        "network: acme\n"
            + "security: {certificate-path: @own.pem, key-path: @own.key, trusted-cas: @%s}";
    InstantSource now = InstantSource.system();

    assertThat(ConfigWarnings.of(settings(own.formatted("ca.pem")), true, now))
        .noneMatch(it -> it.contains("would refuse"));
    for (String rules : List.of("other-ca.pem", "ca.pem, revocation-list: @own.crl")) {
      assertThat(ConfigWarnings.of(settings(own.formatted(rules)), true, now))
          .anyMatch(it -> it.contains("would refuse"));
    }
  }

  @Test
  void keyThatIsNotTheAuthoritysIsRefused() throws Exception {
    Path right = folder.resolve("network.key");
    var _ =
        Authority.create("shops", right, folder.resolve("network.pem"), new char[0], Instant.now());
    String section =
        "node-id: hub\nsecurity: {authority-certificate: @network.pem, authority-key: @%s}";
    assertThat(refusals(settings(section.formatted("network.key")))).isEmpty();
    NodeSettings settings = settings(section.formatted("other.key"));

    List<String> refusals = refusals(settings);

    assertThat(refusals).singleElement().asString().contains("not the key of network");
    assertThatThrownBy(() -> PeerNode.start(settings, StartupLog.SILENT).close())
        .hasMessageContaining(refusals.getFirst());
  }

  @Test
  void unusableFolderAndUndecidedExposureAreRefused() throws Exception {
    assertThat(refusals(settings("offline-mode: {persistence-path: @ca.pem/x/tx.db}")))
        .singleElement()
        .asString()
        .contains("ca.pem is not a folder");
    assertThat(refusals(settings("").with(changes -> changes.externalHost = "192.0.2.7")))
        .singleElement()
        .asString()
        .contains("was not told whom to accept");
  }
}
