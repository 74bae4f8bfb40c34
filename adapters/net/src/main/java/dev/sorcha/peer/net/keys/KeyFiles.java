package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.OutputEncryptor;

/** Makes keys, and writes keys and certificates in PEM. {@link KeyReader} reads more formats. */
public final class KeyFiles {

  private KeyFiles() {}

  /** Makes a key for a node or an authority: EC P-256, which every TLS library supports. */
  public static KeyPair newKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException unusable) {
      throw new IllegalStateException("every JDK has the curve P-256", unusable);
    }
  }

  /** Writes a private key as PKCS #8, encrypted if there is a passphrase. */
  public static void writeKey(Path file, PrivateKey key, char[] passphrase) throws IOException {
    try {
      OutputEncryptor encryptor =
          passphrase.length == 0
              ? null
              : new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                  .setProvider(KeyReader.Ciphers.PROVIDER)
                  .setPassword(passphrase)
                  .build();
      PrivateFile.write(file, pem(new JcaPKCS8Generator(key, encryptor)));
    } catch (OperatorCreationException unusable) {
      throw new IOException(file + ": cannot encrypt: " + unusable.getMessage(), unusable);
    }
  }

  /** Reads a private key that has no passphrase, and derives its public key. */
  public static KeyPair readKeyPair(Path file) throws IOException {
    List<PrivateKey> keys = KeyReader.read(file, KeyReader.Password.NONE).keys();
    if (keys.isEmpty()) {
      throw new IOException(file + ": no private key");
    }
    try {
      return new KeyPair(OwnCertificate.publicOf(keys.getFirst()), keys.getFirst());
    } catch (GeneralSecurityException unsupported) {
      throw new IOException(file + ": " + unsupported.getMessage(), unsupported);
    }
  }

  public static void writeCertificates(Path file, List<X509Certificate> certificates)
      throws IOException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : certificates) {
      text.append(pem(certificate));
    }
    PrivateFile.write(file, text.toString());
  }

  public static String pem(Object object) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(object);
    }
    return text.toString();
  }

  /** Reads one or more certificates. */
  public static List<X509Certificate> readCertificates(Path file) throws IOException {
    return certificates(file, KeyReader.Password.NONE);
  }

  /**
   * Reads all certificates of a file that a password may protect.
   *
   * @param key configuration key of the password, for messages
   */
  public static List<X509Certificate> readCertificates(Path file, String password, String key)
      throws IOException {
    return certificates(file, new KeyReader.Password(password.toCharArray(), key));
  }

  private static List<X509Certificate> certificates(Path file, KeyReader.Password password)
      throws IOException {
    List<X509Certificate> certificates = KeyReader.read(file, password).certificates();
    if (certificates.isEmpty()) {
      throw new IOException(file + ": no certificate (expected: PEM, DER or PKCS #7)");
    }
    return certificates;
  }

  /**
   * Puts the certificates of a key in the order that TLS requires.
   *
   * @param all in any order, also of other keys
   * @return the key's own one, then those of its issuers without the root; empty if none belongs to
   *     the key
   */
  static List<X509Certificate> chainOf(PublicKey key, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next =
        all.stream().filter(one -> one.getPublicKey().equals(key)).findFirst();
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          all.stream()
              .filter(one -> !chain.contains(one) && !hasSigned(one, one) && hasSigned(one, last))
              .findFirst();
    }
    return chain;
  }

  /** Returns whether a certificate names an issuer, and the key of that issuer has signed it. */
  public static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException other) {
      return false;
    }
  }
}
