package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that the bridge cannot use. {@link BridgeContract} logs in with the others. */
@Tag("system")
final class ClientCertificateTest {

  @TempDir static Path root;

  @BeforeAll
  static void createFiles() throws IOException {
    BridgeCertificates.create(root);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "none.crt | pkcs8.key | 6: mqtt.certificate: cannot be read: none.crt: no such file",
        "pkcs8.key | pkcs8.crt | 6: mqtt.certificate: cannot be read: pkcs8.key: no certificate",
        "unrelated.crt | sec1.key | 6: mqtt.certificate: unrelated.crt cannot be used",
        "pkcs8.crt | none.key | 7: mqtt.key: cannot be read: none.key: no such file",
        "pkcs8.crt | '' | 3: mqtt.key: pkcs8.crt has no private key",
        "pkcs8.crt | public.key | 7: mqtt.key: public.key has no private key",
        "pkcs8.crt | two.key | 7: mqtt.key: two.key has several private keys",
        "pkcs8.crt | cut.key | block at line 1 has no -----END PRIVATE KEY----- line",
        "pkcs8.crt | encrypted.key | 7: mqtt.key: encrypted.key is encrypted ('openssl pkey",
        "pkcs1.crt | encrypted-pkcs1.key | 7: mqtt.key: encrypted-pkcs1.key is encrypted",
        "pkcs8.crt | broker.key | is not the key of the first certificate",
        "pkcs8.crt | pkcs1.key | (expected: the EC key that was issued with it)",
        "pkcs1.crt | sec1.key | (expected: the RSA key that was issued with it)",
        "reversed.crt | sec1.key | is not the key of the first certificate",
      })
  void unusableFileIsReportedWithItsCause(String certificate, String key, String message)
      throws Exception {
    String text =
        "subscriber: a\ntopics: a\nmqtt:\n  url: mqtts://127.0.0.1\n  to-broker: a\n"
            + new BridgeCertificates(root).settings(certificate, key);
    SettingsFile file = new SettingsFile(Files.writeString(root.resolve("sink.yaml"), text));

    ConfigException mistake =
        catchThrowableOfType(ConfigException.class, () -> file.read(Map.of()).opener());

    assertThat(file.describe(mistake).replace(root + "/", "")).contains(message);
  }

  @Test
  void timeOutsideTheValidityIsNamed() throws Exception {
    ClientCertificate valid = ClientCertificate.read(root.resolve("both.pem"), Optional.empty());

    assertThat(valid.invalidityAt(valid.validFrom())).isEmpty();
    assertThat(valid.invalidityAt(Instant.EPOCH).orElseThrow()).contains("not valid before");
    assertThat(valid.invalidityAt(Instant.MAX).orElseThrow()).contains("expired at");
  }
}
