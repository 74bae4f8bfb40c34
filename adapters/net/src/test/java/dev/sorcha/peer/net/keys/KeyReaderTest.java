package dev.sorcha.peer.net.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.support.OpenSsl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files as openssl and Windows write them, with a company's own authorities. */
@Tag("system")
final class KeyReaderTest {

  private static final String PASSWORD = "top secret";

  @TempDir private static Path made;

  @TempDir private Path folder;

  /** A root, a department below it, and an EC and an RSA key with certificates of the latter. */
  @BeforeAll
  static void makeFiles() throws Exception {
    assumeTrue(OpenSsl.isThere(), "needs openssl");
    Files.writeString(made.resolve("ca.ext"), "basicConstraints=critical,CA:TRUE\n");
    Files.writeString(made.resolve("node.ext"), "extendedKeyUsage=serverAuth,clientAuth\n");
    openssl("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out root.key");
    openssl("req -x509 -new -key root.key -subj /CN=Root -days 30 -out root.crt");
    for (String name : List.of("department", "ec")) {
      openssl("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out " + name + ".key");
    }
    openssl("genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out rsa.key");
    openssl("genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:1024 -out weak.key");
    sign("department", "root", "ca.ext");
    for (String name : List.of("ec", "rsa", "weak")) {
      sign(name, "department", "node.ext");
    }
  }

  private static void sign(String name, String by, String extensions) throws Exception {
    openssl("req -new -key " + name + ".key -subj /CN=" + name + " -out request");
    openssl(
        "x509 -req -in request -CA %s.crt -CAkey %s.key -days 30 -extfile %s -out %s.crt"
            .formatted(by, by, extensions, name));
  }

  /** Runs openssl; words with a dot, and {@code request}, are files of this test. */
  private static String openssl(String line) throws Exception {
    List<String> words = new ArrayList<>();
    for (String word : line.split(" ", -1)) {
      boolean isFile = word.matches("[a-z0-9]+\\.[a-z0-9]+|request");
      words.add(isFile ? made.resolve(word).toString() : word.replace("PASSWORD", PASSWORD));
    }
    return OpenSsl.run(words.toArray(String[]::new));
  }

  private static String text(String name) throws IOException {
    return Files.readString(made.resolve(name));
  }

  private static X509Certificate certificate(String name) throws IOException {
    return KeyFiles.readCertificates(made.resolve(name + ".crt")).getFirst();
  }

  private NodeIdentity load(Path file, String password) throws IOException {
    return NodeIdentity.loadOrCreate(
        folder,
        new SecuritySettings(
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.of(file),
            password,
            Optional.empty(),
            Optional.empty(),
            ""));
  }

  private void assertIsWhole(NodeIdentity identity, String name) throws IOException {
    assertThat(identity.chain()).containsExactly(certificate(name), certificate("department"));
    assertThat(identity.key().getAlgorithm()).isEqualTo(name.equals("rsa") ? "RSA" : "EC");
  }

  private void refuses(Path file, String password, String... words) {
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> load(file, password))
        .satisfies(refused ->
            assertThat(refused.getMessage())
                .startsWith(file.toString())
                .contains(words)
                .doesNotContain(PASSWORD)
                .doesNotContain("wrong one"));
  }

  @ParameterizedTest
  @CsvSource({
    "PKCS #8, ec, pkey -in ec.key",
    "PKCS #8, rsa, pkey -in rsa.key",
    "SEC 1, ec, ec -in ec.key",
    "PKCS #1, rsa, rsa -traditional -in rsa.key",
    "encrypted PKCS #8, ec, pkcs8 -topk8 -in ec.key -passout pass:PASSWORD",
    "encrypted PKCS #8, rsa, pkcs8 -topk8 -in rsa.key -passout pass:PASSWORD",
    "the same with scrypt, ec, pkcs8 -topk8 -scrypt -in ec.key -passout pass:PASSWORD",
    "the same with 3DES, ec, pkcs8 -topk8 -v2 des3 -in ec.key -passout pass:PASSWORD",
    "encrypted SEC 1, ec, ec -aes256 -in ec.key -passout pass:PASSWORD",
    "encrypted PKCS #1, rsa, rsa -traditional -des3 -in rsa.key -passout pass:PASSWORD"
  })
  void readsEveryFormOfAKey(String form, String name, String command) throws Exception {
    String key = openssl(command);
    Path file = Files.writeString(folder.resolve("own.pem"), key + text(name + ".crt") + chain());
    assertIsWhole(load(file, PASSWORD), name);
    if (form.startsWith("encrypted")) {
      refuses(file, "", "the key is encrypted", "set Security.CertificatePassword");
      refuses(file, "wrong one", "is incorrect", "correct Security.CertificatePassword");
    }
  }

  private static String chain() throws IOException {
    return text("department.crt") + text("root.crt");
  }

  @Test
  void ordersTheCertificatesOfAPemFile() throws Exception {
    String mixed = chain() + text("rsa.crt") + text("ec.crt") + text("ec.key");
    assertIsWhole(load(Files.writeString(folder.resolve("own.pem"), mixed), ""), "ec");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lines", "text", "mark", "wide", "trusted"})
  void readsPemFilesOfOtherPrograms(String kind) throws Exception {
    String whole = text("ec.crt") + text("ec.key") + text("department.crt");
    Path file = folder.resolve("own.pem");
    switch (kind) {
      case "lines" -> Files.writeString(file, whole.replace("\n", "\r\n"));
      case "text" ->
          Files.writeString(file, "0 Bag Attributes\n" + openssl("x509 -text -in ec.crt") + whole);
      case "mark" -> Files.writeString(file, "\uFEFF" + whole);
      case "wide" -> Files.writeString(file, "\uFEFF" + whole, StandardCharsets.UTF_16LE);
      default ->
          Files.writeString(
              file, openssl("x509 -trustout -in ec.crt") + text("ec.key") + text("department.crt"));
    }
    assertIsWhole(load(file, ""), "ec");
    assertThat(KeyFiles.readCertificates(file)).contains(certificate("department"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec", "rsa"})
  void readsPfxFiles(String name) throws Exception {
    Files.writeString(made.resolve("more.crt"), chain());
    String export =
        "pkcs12 -export -inkey %s.key -in %s.crt -certfile more.crt".formatted(name, name);
    openssl(export + " -out hidden.pfx -passout pass:PASSWORD");
    openssl(export + " -out plain.pfx -passout pass:");
    assertIsWhole(load(made.resolve("hidden.pfx"), PASSWORD), name);
    assertIsWhole(load(made.resolve("plain.pfx"), ""), name);
    refuses(made.resolve("hidden.pfx"), "", "needs a password", "Security.CertificatePassword");
    refuses(made.resolve("hidden.pfx"), "wrong one", "is incorrect");
    openssl("pkcs12 -export -nokeys -in ec.crt -out empty.pfx -passout pass:");
    refuses(made.resolve("empty.pfx"), "", "no private key");
  }

  @ParameterizedTest
  @CsvSource({"ec, PBE-SHA1-3DES", "rsa, PBE-SHA1-3DES", "ec, NONE", "ec, AES-256-CBC"})
  void pfxPasswordNeedNotBeAscii(String name, String certificateCipher) throws Exception {
    Files.writeString(made.resolve("more.crt"), chain());
    Path password = Files.writeString(made.resolve("password.txt"), "pässwort");
    openssl(
        "pkcs12 -export -inkey %s.key -in %s.crt -certfile more.crt -out accent.pfx"
                .formatted(name, name)
            + " -keypbe PBE-SHA1-3DES -macalg sha1 -certpbe %s -passout file:%s"
                .formatted(certificateCipher, password));

    assertIsWhole(load(made.resolve("accent.pfx"), "pässwort"), name);
    refuses(made.resolve("accent.pfx"), "pösswort", "is incorrect");
  }

  @Test
  void certificateWithoutAKeyBelongsToTheNodesKey() throws Exception {
    Files.copy(made.resolve("ec.key"), folder.resolve("node.key"));
    Files.writeString(made.resolve("only.pem"), text("department.crt") + text("ec.crt"));
    assertIsWhole(load(made.resolve("only.pem"), ""), "ec");
    openssl("crl2pkcs7 -nocrl -certfile only.pem -outform DER -out only.p7b");
    assertIsWhole(load(made.resolve("only.p7b"), ""), "ec");
    openssl("x509 -in ec.crt -outform DER -out only.der");
    assertThat(load(made.resolve("only.der"), "").chain()).containsExactly(certificate("ec"));
    refuses(
        made.resolve("rsa.crt"), "", "no certificate for the key in", "node.key", "cert request");
  }

  @Test
  void messagesNameFileCauseAndRemedy() throws Exception {
    refuses(folder.resolve("none.pfx"), "", "no such file", "correct the path");
    refuses(made.resolve("ec.key"), "", "no certificate", "put the key's certificate");
    Path text = Files.writeString(folder.resolve("notes.txt"), "Dear all");
    refuses(text, "", "no key and no certificate", "expected: PEM");
    refuses(Files.createFile(folder.resolve("empty")), "", "no key and no certificate");
    Path other = Files.writeString(folder.resolve("two.pem"), text("ec.key") + text("rsa.crt"));
    refuses(other, "", "do not belong together");
    Path weak = Files.writeString(folder.resolve("weak.pem"), text("weak.key") + text("weak.crt"));
    refuses(weak, "", "RSA of 1024 bits", "expected: P-256");
    String cut = text("ec.key") + text("ec.crt").substring(0, 200);
    refuses(Files.writeString(folder.resolve("cut.pem"), cut), "", "is damaged", "copy or export");
    String odd = text("ec.key") + text("ec.crt").replaceFirst("M", "!");
    refuses(Files.writeString(folder.resolve("odd.pem"), odd), "", "is damaged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", PASSWORD})
  void authoritysKeyOpensWithItsPassphrase(String passphrase) throws Exception {
    Path key = folder.resolve("ca.key");
    Path certificate = folder.resolve("ca.crt");
    Authority.create("acme", key, certificate, passphrase.toCharArray(), Instant.now());
    assertThat(Files.readString(key).contains("ENCRYPTED")).isEqualTo(!passphrase.isEmpty());

    Authority opened =
        Authority.open(
            "acme",
            key,
            KeyFiles.readCertificates(certificate).getFirst(),
            passphrase.toCharArray());
    opened
        .issue(certificate("ec").getPublicKey(), "lab", false, Duration.ofDays(1), Instant.now())
        .verify(opened.certificate().getPublicKey());
    if (!passphrase.isEmpty()) {
      assertThatExceptionOfType(IOException.class)
          .isThrownBy(() ->
              Authority.open(
                  "acme", key, KeyFiles.readCertificates(certificate).getFirst(), new char[0]))
          .withMessageContaining("set SORCHA_PEER_CA_PASSPHRASE");
    }
  }

  @Test
  void rsaKeyCanBeTheNodesKey() throws Exception {
    Files.writeString(folder.resolve("node.key"), openssl("rsa -traditional -in rsa.key"));
    Files.setPosixFilePermissions(
        folder.resolve("node.key"),
        java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));
    NodeIdentity first = NodeIdentity.loadOrCreate(folder);
    assertThat(first.id()).isEqualTo(PeerIds.of(certificate("rsa")));
    first.certificate().verify(first.certificate().getPublicKey());
    assertThat(NodeIdentity.loadOrCreate(folder).certificate()).isEqualTo(first.certificate());
  }

  @Test
  void encryptedNodeKeyIsRefusedWithItsRemedy() throws Exception {
    Path key = folder.resolve("node.key");
    KeyFiles.writeKey(key, KeyFiles.newKey().getPrivate(), PASSWORD.toCharArray());
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> NodeIdentity.loadOrCreate(folder))
        .withMessageContaining(
            key
                + " is not a valid private key: the key is encrypted, and there is no password"
                + " (remove the password from the file)");
  }
}
