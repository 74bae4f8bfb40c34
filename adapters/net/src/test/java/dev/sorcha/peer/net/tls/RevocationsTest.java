package dev.sorcha.peer.net.tls;

import static dev.sorcha.peer.net.tls.TestCertificate.authority;
import static dev.sorcha.peer.net.tls.TestCertificate.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.sorcha.peer.support.Command;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the forms and the size of revocation lists. {@link TrustRulesTest} has their meaning. */
@Tag("system")
@Timeout(300)
final class RevocationsTest {

  private static final int MAX_BYTES = 20 << 20;
  private static final Date ISSUED = Date.from(TestCertificate.NOW);

  private final TestCertificate root = authority("CN=Root").selfSigned();
  private final TestCertificate laptop = node("CN=laptop").signedBy(root);
  @TempDir private Path folder;

  RevocationsTest() throws Exception {}

  @ParameterizedTest
  @CsvSource({"RSA, SHA256withRSA", "RSA, SHA256withRSAandMGF1", "Ed25519, Ed25519"})
  void signatureCoversTheEntries(String keyType, String algorithm) throws Exception {
    KeyPair key = KeyPairGenerator.getInstance(keyType).generateKeyPair();
    var signer = new JcaContentSignerBuilder(algorithm).setProvider(new BouncyCastleProvider());
    byte[] der =
        new X509v2CRLBuilder(root.name(), ISSUED)
            .addCRLEntry(BigInteger.valueOf(0x7e7e7e), ISSUED, CRLReason.keyCompromise)
            .build(signer.build(key.getPrivate()))
            .getEncoded();
    assertThat(RevocationList.parseAll(der).getFirst().isSignedBy(key.getPublic())).isTrue();

    int serial = 0;
    while (der[serial] != 0x7e || der[serial + 1] != 0x7e) {
      serial++;
    }
    der[serial + 1]++;
    assertThat(RevocationList.parseAll(der).getFirst().isSignedBy(key.getPublic())).isFalse();
  }

  @Test
  void entryOfAnIndirectListAppliesOnlyToTheIssuerBeforeIt() throws Exception {
    TestCertificate other = authority("CN=Other").selfSigned();
    TestCertificate foreign = node("CN=foreign").signedBy(other);
    byte[] issuer = new GeneralNames(new GeneralName(other.name())).getEncoded();
    byte[] der =
        new X509v2CRLBuilder(root.name(), ISSUED)
            .addCRLEntry(
                laptop.certificate().getSerialNumber(),
                ISSUED,
                new Extensions(new Extension(Extension.certificateIssuer, true, issuer)))
            .addCRLEntry(foreign.certificate().getSerialNumber(), ISSUED, CRLReason.unspecified)
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(root.key().getPrivate()))
            .getEncoded();

    RevocationList list = RevocationList.parseAll(der).getFirst().list();

    assertThat(list.entryOf(foreign.certificate())).contains(RevocationList.Entry.REVOKED);
    assertThat(list.entryOf(laptop.certificate())).isEmpty();
  }

  @Test
  void concatenatedListsAreReadAndEveryCutOneIsRefused() throws Exception {
    byte[] der = root.revoke(laptop).getEncoded();
    Path file = folder.resolve("cut.crl");

    assertThat(
            RevocationList.parseAll(ByteBuffer.allocate(2 * der.length).put(der).put(der).array()))
        .hasSize(2);
    for (int length = 0; length < der.length; length++) {
      Files.write(file, Arrays.copyOf(der, length));
      assertThatIOException().isThrownBy(() -> new Revocations(file, List.of(root.certificate())));
    }
  }

  @Test
  void twoEditionsOfTheLargestListFitIntoHalfOfANodesHeap() throws Exception {
    Path file = Files.write(folder.resolve("large.crl"), largestList());
    Path authority = Files.write(folder.resolve("root.crt"), root.certificate().getEncoded());
    Path revoked = Files.write(folder.resolve("laptop.crt"), laptop.certificate().getEncoded());
    Command reader =
        Command.of(Command.JAVA, "-Xmx122m", "-XX:+UseSerialGC", "-cp", Command.CLASS_PATH)
            .arguments(Reader.class.getName(), file, authority, revoked);
    assertThat(reader.run().output()).contains("revoked: true true");

    Files.write(file, new byte[1], StandardOpenOption.APPEND);
    assertThatIOException()
        .isThrownBy(() -> new Revocations(file, List.of(root.certificate())))
        .withMessageContaining("expected: <= 20 MiB");
  }

  /** Holds a list twice, as a node does while it reads the next edition. */
  static final class Reader {

    private Reader() {}

    public static void main(String[] files) throws Exception {
      X509Certificate authority = certificate(files[1]);
      List<X509Certificate> path = List.of(certificate(files[2]), authority);
      Revocations old = new Revocations(Path.of(files[0]), List.of(authority));
      Revocations next = new Revocations(Path.of(files[0]), List.of(authority));
      System.out.println(
          "revoked: " + old.problem(path).isPresent() + " " + next.problem(path).isPresent());
    }

    private static X509Certificate certificate(String file) throws Exception {
      try (InputStream in = Files.newInputStream(Path.of(file))) {
        return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      }
    }
  }

  /** Returns a list that ends with the laptop, padded to the limit. A builder would need 400 MB. */
  private byte[] largestList() throws Exception {
    byte[] date = new Time(ISSUED).getEncoded();
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    for (BigInteger serial = BigInteger.ONE.shiftLeft(158);
        entries.size() < MAX_BYTES - 500;
        serial = serial.add(BigInteger.ONE)) {
      entries.writeBytes(sequence(new ASN1Integer(serial).getEncoded(), date));
    }
    entries.writeBytes(
        sequence(new ASN1Integer(laptop.certificate().getSerialNumber()).getEncoded(), date));
    byte[] algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256).getEncoded();
    byte[] signed =
        sequence(algorithm, root.name().getEncoded(), date, sequence(entries.toByteArray()));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(root.key().getPrivate());
    signature.update(signed);
    byte[] list = sequence(signed, algorithm, new DERBitString(signature.sign()).getEncoded());
    byte[] padded = Arrays.copyOf(list, MAX_BYTES);
    Arrays.fill(padded, list.length, MAX_BYTES, (byte) '\n');
    return padded;
  }

  private static byte[] sequence(byte[]... parts) throws IOException {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream der = new ByteArrayOutputStream(length + 6);
    der.write(0x30);
    if (length < 128) {
      der.write(length);
    } else {
      der.write(0x84);
      der.write(ByteBuffer.allocate(4).putInt(length).array());
    }
    Arrays.stream(parts).forEach(der::writeBytes);
    return der.toByteArray();
  }
}
