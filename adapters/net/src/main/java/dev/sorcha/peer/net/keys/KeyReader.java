package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.base.files.BoundedFile;
import dev.sorcha.peer.client.internal.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.X509TrustedCertificateBlock;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;

/**
 * Reads files of keys and certificates as other programs write them: PEM, DER, PFX (PKCS #12) and
 * PKCS #7. The content decides, not the name of the file.
 */
public final class KeyReader {

  /** Limit for a file of keys or certificates. */
  private static final int MAX_BYTES = 10 << 20;

  private final Path file;
  private final Password password;
  private final List<PrivateKey> keys = new ArrayList<>();
  private final List<X509Certificate> certificates = new ArrayList<>();

  /**
   * The password of a file.
   *
   * @param text empty for none
   * @param source the setting or variable that contains the password, for messages; empty if the
   *     program reads the file without one
   */
  public record Password(String text, String source) {

    /** For files that no password protects. */
    static final Password NONE = new Password("", "");

    public Password(char[] text, String source) {
      this(new String(text), source);
    }

    private String remedy() {
      return source.isEmpty() ? "(remove the password from the file)" : "(set " + source + ")";
    }

    @Override
    public String toString() {
      return "password of " + source;
    }
  }

  /** Keys and certificates in the order of the file. */
  public record Content(List<PrivateKey> keys, List<X509Certificate> certificates) {}

  private KeyReader(Path file, Password password) {
    this.file = file;
    this.password = password;
  }

  /**
   * Reads a file.
   *
   * @throws IOException if the file is missing, damaged or has another password; the message names
   *     the file and the remedy
   */
  public static Content read(Path file, Password password) throws IOException {
    return parse(file, new KeyReader(file, password).bytes(), password);
  }

  /**
   * Reads the content of a file.
   *
   * @param file names the content in messages
   */
  public static Content parse(Path file, byte[] bytes, Password password) throws IOException {
    KeyReader reader = new KeyReader(file, password);
    String place = "";
    try {
      List<Pem.Block> blocks = Pem.blocks(bytes);
      if (blocks.isEmpty()) {
        throw new RefusedException(
            file + ": no key and no certificate (expected: PEM, DER, PFX or PKCS #7)");
      }
      for (Pem.Block block : blocks) {
        place = block.name() + ": ";
        if (block.label().isEmpty()) {
          reader.readBinary(block.der());
        } else {
          reader.readPem(block);
        }
      }
    } catch (IOException | GeneralSecurityException | RuntimeException damaged) {
      // Bouncy Castle also throws unchecked exceptions for damaged content.
      if (damaged instanceof RefusedException refused) {
        throw refused;
      }
      throw new IOException(
          file + " is damaged (" + place + damaged.getMessage() + "): copy or export it again",
          damaged);
    }
    return new Content(List.copyOf(reader.keys), List.copyOf(reader.certificates));
  }

  /**
   * Ciphers of encrypted keys, most of which the JDK lacks. Loaded on first use, and known only to
   * this program's readers and writers of keys.
   */
  public static final class Ciphers {
    public static final Provider PROVIDER = new BouncyCastleProvider();

    private Ciphers() {}
  }

  /** A cause with its own remedy. */
  static class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  /** The file is encrypted, and no password was given. */
  public static final class NoPasswordException extends RefusedException {
    private static final long serialVersionUID = 1L;

    NoPasswordException(String message) {
      super(message);
    }
  }

  private byte[] bytes() throws IOException {
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw new IOException(file + ": " + Files.size(file) + " bytes (expected: <= 10 MiB)");
      }
      return BoundedFile.read(file, MAX_BYTES)
          .orElseThrow(() -> new IOException(file + ": too large (expected: <= 10 MiB)"));
    } catch (NoSuchFileException missing) {
      throw new IOException(file + ": no such file (correct the path)", missing);
    }
  }

  private void readPem(Pem.Block block) throws IOException, GeneralSecurityException {
    JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
    try (PEMParser parser = new PEMParser(new StringReader(block.text()))) {
      switch (parser.readObject()) {
        case PrivateKeyInfo plain -> keys.add(converter.getPrivateKey(plain));
        case PEMKeyPair plain -> keys.add(converter.getPrivateKey(plain.getPrivateKeyInfo()));
        case PEMEncryptedKeyPair hidden -> keys.add(converter.getPrivateKey(decrypted(hidden)));
        case PKCS8EncryptedPrivateKeyInfo hidden ->
            keys.add(converter.getPrivateKey(decrypted(hidden)));
        case X509CertificateHolder certificate -> add(certificate);
        case X509TrustedCertificateBlock trusted -> add(trusted.getCertificateHolder());
        case ContentInfo several -> readCertificates(several.getEncoded());
        case null, default -> {}
      }
    }
  }

  private void add(X509CertificateHolder certificate) throws GeneralSecurityException {
    certificates.add(new JcaX509CertificateConverter().getCertificate(certificate));
  }

  private PrivateKeyInfo decrypted(PEMEncryptedKeyPair hidden) throws IOException {
    requirePassword();
    try {
      return hidden
          .decryptKeyPair(
              new JcePEMDecryptorProviderBuilder()
                  .setProvider(Ciphers.PROVIDER)
                  .build(password.text().toCharArray()))
          .getPrivateKeyInfo();
    } catch (IOException | RuntimeException wrong) {
      throw otherPassword(wrong);
    }
  }

  private PrivateKeyInfo decrypted(PKCS8EncryptedPrivateKeyInfo hidden) throws IOException {
    requirePassword();
    try {
      return hidden.decryptPrivateKeyInfo(
          new JceOpenSSLPKCS8DecryptorProviderBuilder()
              .setProvider(Ciphers.PROVIDER)
              .build(password.text().toCharArray()));
    } catch (OperatorCreationException | PKCSException | RuntimeException wrong) {
      throw otherPassword(wrong);
    }
  }

  private void requirePassword() throws IOException {
    if (password.text().isEmpty()) {
      throw new NoPasswordException(
          file + ": the key is encrypted, and there is no password " + password.remedy());
    }
  }

  private IOException otherPassword(Exception cause) {
    RefusedException refused =
        new RefusedException(
            file + ": the password is incorrect (correct " + password.source + ")");
    refused.initCause(cause);
    return refused;
  }

  /** The first element tells the formats apart: PFX and keys begin with their version. */
  private void readBinary(byte[] bytes) throws IOException, GeneralSecurityException {
    ASN1Encodable first = ASN1Sequence.getInstance(bytes).getObjectAt(0);
    if (!(first instanceof ASN1Integer version)) {
      readCertificates(bytes);
    } else if (version.hasValue(3)) {
      readPfx(bytes);
    } else {
      keys.add(new JcaPEMKeyConverter().getPrivateKey(PrivateKeyInfo.getInstance(bytes)));
    }
  }

  private void readCertificates(byte[] encoded) throws GeneralSecurityException {
    CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(encoded))
        .forEach(one -> certificates.add((X509Certificate) one));
  }

  private void readPfx(byte[] bytes) throws IOException, GeneralSecurityException {
    try {
      readPfx(bytes, KeyStore.getInstance("PKCS12"));
    } catch (IOException | GeneralSecurityException refused) {
      if (StandardCharsets.US_ASCII.newEncoder().canEncode(password.text())) {
        throw refused;
      }
      // The JDK's older ciphers, such as Triple DES, take only ASCII passwords.
      keys.clear();
      certificates.clear();
      try {
        readPfx(bytes, KeyStore.getInstance("PKCS12", Ciphers.PROVIDER));
      } catch (IOException | GeneralSecurityException again) {
        refused.addSuppressed(again);
        throw refused;
      }
    }
  }

  private void readPfx(byte[] bytes, KeyStore store) throws IOException, GeneralSecurityException {
    try {
      store.load(new ByteArrayInputStream(bytes), password.text().toCharArray());
    } catch (IOException refused) {
      if (refused.getCause() instanceof UnrecoverableKeyException) {
        throw password.text().isEmpty()
            ? new RefusedException(file + ": the file needs a password " + password.remedy())
            : otherPassword(refused);
      }
      throw refused;
    }
    for (String alias : Collections.list(store.aliases())) {
      if (store.getKey(alias, password.text().toCharArray()) instanceof PrivateKey key) {
        keys.add(
            new JcaPEMKeyConverter().getPrivateKey(PrivateKeyInfo.getInstance(key.getEncoded())));
      }
      Certificate[] chain = store.getCertificateChain(alias);
      for (Certificate one : chain == null ? new Certificate[0] : chain) {
        readCertificates(one.getEncoded());
      }
    }
    if (keys.isEmpty()) {
      throw new RefusedException(
          file + ": no private key that can be read (export it with its key, encrypted)");
    }
  }
}
