package dev.sorcha.peer.net.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerCertificateTest {

  @TempDir private Path folder = Path.of("");
  private KeyPair pair = new KeyPair(null, null);
  private Path certificate = Path.of("");
  private Path key = Path.of("");

  @BeforeEach
  void issue() throws Exception {
    pair = KeyFiles.newKey();
    certificate = folder.resolve("tls.crt");
    key = folder.resolve("tls.key");
    KeyFiles.writeCertificates(
        certificate, List.of(OwnCertificate.issueForServer(pair.getPrivate(), List.of("peer"))));
    KeyFiles.writeKey(key, pair.getPrivate(), new char[0]);
  }

  private ServerCertificate load(Path file, Optional<Path> keyFile, String password)
      throws Exception {
    return ServerCertificate.load(folder, file, keyFile, password);
  }

  private X509Certificate issued() throws Exception {
    return KeyFiles.readCertificates(certificate).getFirst();
  }

  @Test
  void readsOnePfx() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "peer", pair.getPrivate(), "hunter2".toCharArray(), new X509Certificate[] {issued()});
    Path pfx = folder.resolve("peer.pfx");
    try (OutputStream out = Files.newOutputStream(pfx)) {
      store.store(out, "hunter2".toCharArray());
    }

    ServerCertificate loaded = load(pfx, Optional.empty(), "hunter2");

    assertThat(KeyFiles.readCertificates(loaded.file())).containsExactly(issued());
    assertThatIOException()
        .isThrownBy(() -> load(pfx, Optional.empty(), ""))
        .withMessageContaining("set Api.CertificatePassword");
  }

  @Test
  void mistakesNameTheFileAndTheKeyToSet() throws Exception {
    assertThatIOException()
        .isThrownBy(() -> load(certificate, Optional.empty(), ""))
        .withMessageContaining(certificate + ": no private key")
        .withMessageContaining("Api.KeyPath");

    KeyFiles.writeKey(key, KeyFiles.newKey().getPrivate(), new char[0]);
    assertThatIOException()
        .isThrownBy(() -> load(certificate, Optional.of(key), ""))
        .withMessageContaining("does not belong to " + certificate);
  }

  @Test
  void ownCertificateGetsMissingNamesForTheSameKey() throws Exception {
    X509Certificate first = own(List.of("localhost", "::1"));
    assertThat(own(List.of("::1"))).isEqualTo(first);

    X509Certificate second = own(List.of("localhost", "peer-1.example.org", "2001:db8::1"));

    assertThat(second).isNotEqualTo(first);
    assertThat(second.getPublicKey()).isEqualTo(first.getPublicKey());
    assertThat(ServerCertificate.namesOf(second))
        .containsExactlyInAnyOrder("localhost", "peer-1.example.org", "2001:db8::1", "192.0.2.1");
  }

  private X509Certificate own(List<String> names) throws Exception {
    Path file = ServerCertificate.loadOrMake(folder, names, List.of("192.0.2.1")).file();
    return KeyFiles.readCertificates(file).getFirst();
  }

  /** An operator's certificate was removed from the configuration. */
  @Test
  void certificateOfAnotherKeyIsReplaced() throws Exception {
    load(certificate, Optional.of(key), "");

    assertThat(own(List.of("peer")).getPublicKey()).isNotEqualTo(pair.getPublic());
  }
}
