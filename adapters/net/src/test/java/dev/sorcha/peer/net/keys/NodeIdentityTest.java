package dev.sorcha.peer.net.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The identity is the key: the peer ID survives any loss of the certificate. */
final class NodeIdentityTest {

  @TempDir Path folder;

  /** A node of 2020 whose certificate is valid for ten years, as older versions issued it. */
  private void oldNode() throws IOException, GeneralSecurityException {
    PrivateKey key = NodeIdentity.loadOrCreate(folder).key();
    writeCertificate(
        OwnCertificate.issue(
            key, Instant.parse("2020-01-01T00:00:00Z"), Instant.parse("2029-12-30T00:00:00Z")));
  }

  private void writeCertificate(X509Certificate certificate)
      throws IOException, GeneralSecurityException {
    Files.write(folder.resolve("node.crt"), certificate.getEncoded());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1970-01-01T00:10:00Z", "2026-01-01T00:00:00Z", "2100-01-01T00:00:00Z"})
  void newCertificateIsValidAtAnyTime(String clock) throws Exception {
    Instant now = Instant.parse(clock);
    NodeIdentity made = NodeIdentity.loadOrCreate(folder, now);
    for (String other : new String[] {"1970-01-02T00:00:00Z", "2099-12-31T00:00:00Z"}) {
      Date then = Date.from(Instant.parse(other));
      assertThatCode(() -> made.certificate().checkValidity(then)).doesNotThrowAnyException();
      assertThat(NodeIdentity.loadOrCreate(folder, then.toInstant()).reissued()).isEmpty();
    }
    made.certificate().verify(made.certificate().getPublicKey());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1970-01-01T00:10:00Z", "2029-06-01T00:00:00Z", "2031-01-01T00:00:00Z"})
  void reissuesOutdatedCertificateForTheSameKey(String clock) throws Exception {
    oldNode();
    Instant now = Instant.parse(clock);
    byte[] key = Files.readAllBytes(folder.resolve("node.key"));
    NodeIdentity before = NodeIdentity.loadOrCreate(folder, Instant.parse("2026-01-01T00:00:00Z"));
    assertThat(before.reissued()).isEmpty();

    NodeIdentity after = NodeIdentity.loadOrCreate(folder, now);

    assertThat(after.id()).isEqualTo(before.id());
    assertThat(after.fresh()).isFalse();
    assertThat(after.reissued()).isNotEmpty();
    after.certificate().checkValidity(Date.from(now));
    assertThat(Files.readAllBytes(folder.resolve("node.key"))).isEqualTo(key);
    assertThat(NodeIdentity.loadOrCreate(folder, now).reissued()).isEmpty();
  }

  @Test
  void reasonNamesAClockBeforeTheCertificate() throws Exception {
    oldNode();
    assertThat(NodeIdentity.loadOrCreate(folder, Instant.EPOCH).reissued())
        .contains("clock says 1970-01-01");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing", "", "no certificate"})
  void reissuesLostCertificateForTheSameKey(String content) throws Exception {
    NodeIdentity before = NodeIdentity.loadOrCreate(folder);
    Files.delete(folder.resolve("node.crt"));
    Files.createFile(folder.resolve("tx_queue.db"));
    if (!content.equals("missing")) {
      Files.writeString(folder.resolve("node.crt"), content);
    }
    assertThat(NodeIdentity.loadOrCreate(folder).id()).isEqualTo(before.id());
  }

  @Test
  void lostOrDamagedKeyIsNeverReplaced() throws Exception {
    NodeIdentity.loadOrCreate(folder);
    Files.createFile(folder.resolve("tx_queue.db"));
    byte[] certificate = Files.readAllBytes(folder.resolve("node.crt"));
    Files.writeString(folder.resolve("node.key"), "no key");
    assertThatThrownBy(() -> NodeIdentity.loadOrCreate(folder))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("copy node.key from a backup");
    Files.delete(folder.resolve("node.key"));
    assertThatThrownBy(() -> NodeIdentity.loadOrCreate(folder))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("copy node.key from a backup");
    assertThat(Files.readAllBytes(folder.resolve("node.crt"))).isEqualTo(certificate);
  }

  @Test
  void keyAndCertificateOfTwoNodesAreRefused() throws Exception {
    NodeIdentity.loadOrCreate(folder);
    writeCertificate(
        NodeIdentity.loadOrCreate(Files.createDirectory(folder.resolve("other"))).certificate());
    assertThatThrownBy(() -> NodeIdentity.loadOrCreate(folder))
        .hasMessageContaining("belong to different nodes");
  }
}
