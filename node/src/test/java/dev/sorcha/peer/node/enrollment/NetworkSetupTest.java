package dev.sorcha.peer.node.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.config.SecuritySettings.Trust;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.Certificates;
import dev.sorcha.peer.node.Certificates.Authority;
import dev.sorcha.peer.node.Certificates.Wish;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules of a node with files of a company's own authority. */
@Tag("system")
final class NetworkSetupTest {

  private static final String PASSWORD = "top secret";

  @TempDir private Path folder;
  private Path dataDir;
  private Path authorityFile;
  private Path ownFile;
  private X509Certificate own;

  @BeforeEach
  void makeFiles() throws Exception {
    dataDir = Files.createDirectory(folder.resolve("node"));
    Authority company = Authority.root("Company");
    KeyPair key = Certificates.rsa(2_048);
    own = company.sign(new Wish(key));
    authorityFile = folder.resolve("ca.pem");
    KeyFiles.writeCertificates(authorityFile, List.of(company.certificate()));
    ownFile = folder.resolve("own.pem");
    KeyFiles.writeKey(ownFile, key.getPrivate(), PASSWORD.toCharArray());
    Path certificate = folder.resolve("certificate.pem");
    KeyFiles.writeCertificates(certificate, List.of(company.certificate(), own));
    Files.writeString(ownFile, Files.readString(ownFile) + Files.readString(certificate));
  }

  private NetworkSetup setup(
      @Nullable Trust trust, @Nullable Path certificate, @Nullable Path authorities)
      throws IOException {
    return NetworkSetup.of(
        dataDir,
        new SecuritySettings(
            "",
            Optional.ofNullable(trust),
            Optional.empty(),
            Optional.ofNullable(certificate),
            PASSWORD,
            Optional.ofNullable(authorities),
            Optional.empty(),
            ""),
        InstantSource.system());
  }

  private void refuses(
      @Nullable Trust trust,
      @Nullable Path certificate,
      @Nullable Path authorities,
      String... words) {
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> setup(trust, certificate, authorities))
        .satisfies(
            refused -> assertThat(refused.getMessage()).contains(words).doesNotContain(PASSWORD));
  }

  @Test
  void ownAuthorityMakesTheNodePrivate() throws Exception {
    NetworkSetup setup = setup(null, ownFile, authorityFile);

    assertThat(setup.rules().mode()).isEqualTo(TrustRules.Mode.CA);
    assertThat(setup.identity().chain()).containsExactly(own);
    assertThat(dataDir.resolve("node.key")).doesNotExist();
  }

  @Test
  void authoritiesMustBeCertificatesOfAuthorities() throws Exception {
    Path node = folder.resolve("node.pem");
    KeyFiles.writeCertificates(node, List.of(own));
    refuses(null, ownFile, node, "Security.TrustedCAs", node.toString(), "no authority");
    Path missing = folder.resolve("missing.pem");
    refuses(null, ownFile, missing, missing.toString(), "no such file");
    refuses(Trust.CA, ownFile, null, "Security.Trust: ca needs Security.TrustedCAs");
    refuses(Trust.LIST, ownFile, null, "needs Security.AllowedPeers");
  }

  @Test
  void memberRefusesSettingsOfAnotherAuthority() throws Exception {
    Networks.create(dataDir, "acme", "first", List.of(), false, "", Duration.ofDays(90));

    assertThat(setup(null, null, null).network()).isPresent();
    refuses(null, null, authorityFile, "Security.TrustedCAs", "'acme'", "remove the setting");
    refuses(null, ownFile, null, "Security.CertificatePath", "another key", "remove the setting");
  }
}
