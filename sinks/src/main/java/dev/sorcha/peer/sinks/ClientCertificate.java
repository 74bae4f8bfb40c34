package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.internal.CertificateFile;
import dev.sorcha.peer.client.internal.Pem;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** The certificate with which the bridge logs in at its broker, and the matching private key. */
record ClientCertificate(KeyManagerFactory keys, Instant validFrom, Instant validUntil) {

  private static final String CERTIFICATE = "mqtt.certificate";
  private static final String KEY = "mqtt.key";

  /** Far above any key with a chain of certificates. */
  private static final int MAX_KEY_FILE_BYTES = 1 << 20;

  /** The signature that proves a match, for each kind of key. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  /**
   * Reads PEM files. No message has any of their content.
   *
   * @param certificates the bridge's own, followed by any intermediate ones
   * @param key in PKCS #8, PKCS #1 or SEC 1; empty if it is in the file of the certificates
   */
  static ClientCertificate read(Path certificates, Optional<Path> key) throws ConfigException {
    List<Certificate> chain = chain(certificates);
    X509Certificate own = (X509Certificate) chain.getFirst();
    PrivateKey privateKey = matchingKey(keyBlock(key.orElse(certificates)), own.getPublicKey());
    try {
      char[] noPassword = {};
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry("bridge", privateKey, noPassword, chain.toArray(Certificate[]::new));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, noPassword);
      return new ClientCertificate(
          keys, own.getNotBefore().toInstant(), own.getNotAfter().toInstant());
    } catch (GeneralSecurityException | IOException unusable) {
      throw new ConfigException(
          CERTIFICATE,
          "%s cannot be used: %s (expected: each certificate followed by that of its issuer)"
              .formatted(certificates, unusable.getMessage()));
    }
  }

  /** Says why a broker would refuse it now. That is no mistake at the start: a clock may be off. */
  Optional<String> invalidityAt(Instant now) {
    if (now.isAfter(validUntil)) {
      return Optional.of("the client certificate expired at " + validUntil);
    }
    return now.isBefore(validFrom)
        ? Optional.of("the client certificate is not valid before " + validFrom)
        : Optional.empty();
  }

  private static List<Certificate> chain(Path file) throws ConfigException {
    try {
      return CertificateFile.read(file);
    } catch (IOException | CertificateException unreadable) {
      throw unreadable(CERTIFICATE, file, unreadable);
    }
  }

  private static Pem.Block keyBlock(Path file) throws ConfigException {
    List<Pem.Block> keys;
    try (InputStream in = Files.newInputStream(file)) {
      keys =
          Pem.blocks(in.readNBytes(MAX_KEY_FILE_BYTES)).stream()
              .filter(block -> block.label().endsWith("PRIVATE KEY"))
              .toList();
    } catch (IOException unreadable) {
      throw unreadable(KEY, file, unreadable);
    }
    if (keys.size() != 1) {
      throw new ConfigException(
          KEY,
          "%s has %s (expected: a file with one PRIVATE KEY block in PEM)"
              .formatted(file, keys.isEmpty() ? "no private key" : "several private keys"));
    }
    Pem.Block key = keys.getFirst();
    if (key.label().startsWith("ENCRYPTED") || key.headers().contains("ENCRYPTED")) {
      throw new ConfigException(
          KEY,
          "%s is encrypted ('openssl pkey -in %s -out plain.key' removes the password)"
              .formatted(file, file));
    }
    return key;
  }

  private static PrivateKey matchingKey(Pem.Block block, PublicKey certified)
      throws ConfigException {
    String algorithm = SIGNATURES.get(certified.getAlgorithm());
    if (algorithm == null) {
      throw new ConfigException(
          CERTIFICATE,
          "has a key of the type " + certified.getAlgorithm() + " (expected: RSA, EC or EdDSA)");
    }
    try {
      PrivateKey key =
          KeyFactory.getInstance(certified.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(asPkcs8(block, certified)));
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      byte[] proof = signature.sign();
      signature.initVerify(certified);
      if (signature.verify(proof)) {
        return key;
      }
    } catch (GeneralSecurityException | IOException | RuntimeException otherKindOrDamaged) {
      // It is reported like any other key that does not match.
    }
    throw new ConfigException(
        KEY,
        "%s is not the key of the first certificate in %s (expected: the %s key that was issued"
                .formatted(block.name(), CERTIFICATE, certified.getAlgorithm())
            + " with it)");
  }

  /** The JDK reads only PKCS #8. That wraps the older forms, and adds their algorithm and curve. */
  private static byte[] asPkcs8(Pem.Block block, PublicKey certified) throws IOException {
    return block.label().equals("PRIVATE KEY")
        ? block.der()
        : new PrivateKeyInfo(
                SubjectPublicKeyInfo.getInstance(certified.getEncoded()).getAlgorithm(),
                ASN1Primitive.fromByteArray(block.der()))
            .getEncoded();
  }

  private static ConfigException unreadable(String key, Path file, Exception failure) {
    String reason =
        switch (failure) {
          case NoSuchFileException _ -> "no such file";
          case AccessDeniedException _ -> "permission denied";
          default -> String.valueOf(failure.getMessage());
        };
    return new ConfigException(key, "cannot be read: " + file + ": " + reason);
  }
}
