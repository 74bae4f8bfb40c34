package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.client.internal.CertificateFile;
import dev.sorcha.peer.core.model.PeerId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * The key of a node and the certificates that carry it. Usually they are in {@code node.key} and
 * {@code node.crt} of the data folder, mode 0600. The key is the node's identity, so only {@code
 * network change-key} replaces it. The node reissues a missing or outdated certificate for the same
 * key.
 *
 * <p>New keys are EC P-256: the curve that both of Netty's TLS providers accept (measured; Ed25519
 * fails in one of them). An operator may put an RSA key there.
 *
 * @param chain the certificates that the node shows, its own first
 * @param fresh whether this start made the key
 * @param reissued why this start issued a new certificate for an older key; empty if it did not
 */
public record NodeIdentity(
    PrivateKey key, List<X509Certificate> chain, boolean fresh, String reissued) {

  public NodeIdentity {
    chain = List.copyOf(chain);
  }

  NodeIdentity(PrivateKey key, X509Certificate certificate, boolean fresh, String reissued) {
    this(key, List.of(certificate), fresh, reissued);
  }

  /** The node's own certificate. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /**
   * The same key with other certificates, such as those of a network's authority.
   *
   * @throws IOException if they belong to another key
   */
  public NodeIdentity with(List<X509Certificate> other) throws IOException {
    if (!other.getFirst().getPublicKey().equals(certificate().getPublicKey())) {
      throw new IOException(
          "identity: the certificate belongs to another key than node.key (restore both from one"
              + " backup, or get a new certificate for this key)");
    }
    return new NodeIdentity(key, other, fresh, reissued);
  }

  /** Writes a file of the data folder, or pretends to. */
  private interface Writer {
    void write(Path file, String text) throws IOException;
  }

  /**
   * Reads the configured key and certificates, in any format of {@link KeyReader}. Without any, it
   * reads those of the data folder, or makes them.
   *
   * @throws IOException if they cannot be read; the message names the file and the remedy
   */
  public static NodeIdentity loadOrCreate(Path dataDir, SecuritySettings settings)
      throws IOException {
    return of(dataDir, settings, PrivateFile::write);
  }

  /** Does the same without writing, so a key that it has to make is thrown away. */
  public static NodeIdentity read(Path dataDir, SecuritySettings settings) throws IOException {
    return of(dataDir, settings, (_, _) -> {});
  }

  private static NodeIdentity of(Path dataDir, SecuritySettings settings, Writer writer)
      throws IOException {
    if (settings.certificate().isEmpty()) {
      if (settings.key().isPresent()) {
        throw new IOException(
            "Security.KeyPath is set without Security.CertificatePath (set both)");
      }
      return loadOrCreate(dataDir, Instant.now(), writer);
    }
    Path file = settings.certificate().get();
    var password =
        new KeyReader.Password(settings.certificatePassword(), "Security.CertificatePassword");
    KeyReader.Content content = KeyReader.read(file, password);
    if (content.certificates().isEmpty()) {
      throw new IOException(
          file + ": no certificate (put the key's certificate and those of its issuers into it)");
    }
    Path keyFile = settings.key().orElse(file);
    List<PrivateKey> given =
        settings.key().isPresent() ? KeyReader.read(keyFile, password).keys() : content.keys();
    if (given.isEmpty() && settings.key().isPresent()) {
      throw new IOException(keyFile + ": no private key (correct Security.KeyPath)");
    }
    List<PrivateKey> keys =
        given.isEmpty() ? List.of(loadOrCreate(dataDir, Instant.now(), writer).key()) : given;
    for (PrivateKey key : keys) {
      List<X509Certificate> chain =
          KeyFiles.chainOf(publicOf(key, keyFile), content.certificates());
      if (!chain.isEmpty()) {
        requireStrong(chain.getFirst().getPublicKey(), file);
        return new NodeIdentity(key, chain, false, "");
      }
    }
    throw new IOException(
        given.isEmpty()
            ? file
                + ": no certificate for the key in "
                + dataDir.resolve("node.key")
                + " ('sorcha-peer cert request' makes a request for it; or name the certificate's"
                + " key in Security.KeyPath)"
            : keyFile + ": key and certificates do not belong together (export them again)");
  }

  private static PublicKey publicOf(PrivateKey key, Path file) throws IOException {
    try {
      return OwnCertificate.publicOf(key);
    } catch (GeneralSecurityException other) {
      throw new IOException(file + ": " + other.getMessage(), other);
    }
  }

  private static void requireStrong(PublicKey key, Path file) throws IOException {
    if (!KeyStrength.suffices(key)) {
      throw new IOException(
          file + ": " + KeyStrength.describe(key) + " (expected: " + KeyStrength.EXPECTED + ")");
    }
  }

  /** The peer ID: SHA-256 of the public key. */
  public PeerId id() {
    return PeerIds.of(certificate());
  }

  /**
   * Reads the identity in this data folder, or makes one if there is none.
   *
   * @throws IOException if a file cannot be read, written or parsed; the message names the file and
   *     the remedy
   */
  public static NodeIdentity loadOrCreate(Path dataDir) throws IOException {
    return loadOrCreate(dataDir, Instant.now());
  }

  static NodeIdentity loadOrCreate(Path dataDir, Instant now) throws IOException {
    return loadOrCreate(dataDir, now, PrivateFile::write);
  }

  private static NodeIdentity loadOrCreate(Path dataDir, Instant now, Writer writer)
      throws IOException {
    Path keyFile = dataDir.resolve("node.key");
    Path certificateFile = dataDir.resolve("node.crt");
    if (Files.exists(keyFile)) {
      return load(keyFile, certificateFile, now, writer);
    }
    // The certificate is written first. Without a database beside it, it is left from an
    // interrupted first start.
    if (Files.exists(certificateFile) && Files.exists(dataDir.resolve("tx_queue.db"))) {
      throw new IOException(
          "identity: "
              + keyFile
              + " is missing, and it is this node's identity (copy node.key from a backup into the"
              + " data folder)");
    }
    return create(keyFile, certificateFile, writer);
  }

  private static NodeIdentity load(Path keyFile, Path certificateFile, Instant now, Writer writer)
      throws IOException {
    PrivateFile.require("identity", keyFile);
    PrivateKey key;
    PublicKey carried;
    try {
      List<PrivateKey> keys = KeyReader.read(keyFile, KeyReader.Password.NONE).keys();
      if (keys.isEmpty()) {
        throw new GeneralSecurityException("no key in it");
      }
      key = keys.getFirst();
      carried = OwnCertificate.publicOf(key);
    } catch (GeneralSecurityException | IOException bad) {
      throw new IOException(
          "identity: "
              + keyFile
              + " is not a valid private key: "
              + String.valueOf(bad.getMessage()).replaceFirst("^\\Q" + keyFile + "\\E:? ", "")
              + " (copy node.key from a backup into the data folder)",
          bad);
    }
    requireStrong(carried, keyFile);
    String outdated = "";
    if (Files.exists(certificateFile)) {
      try {
        X509Certificate certificate =
            (X509Certificate) CertificateFile.read(certificateFile).getFirst();
        if (!certificate.getPublicKey().equals(carried)) {
          throw new IOException(
              "identity: "
                  + keyFile
                  + " and "
                  + certificateFile
                  + " belong to different nodes (copy node.key and node.crt from one backup into"
                  + " the data folder)");
        }
        outdated = OwnCertificate.outdated(certificate, now);
        if (outdated.isEmpty()) {
          return new NodeIdentity(key, certificate, false, "");
        }
      } catch (CertificateException damaged) {
        outdated = "node.crt could not be read";
      }
    } else {
      outdated = "node.crt was missing";
    }
    try {
      X509Certificate issued = OwnCertificate.issue(key);
      writer.write(certificateFile, toPem("CERTIFICATE", issued.getEncoded()));
      return new NodeIdentity(key, issued, false, outdated);
    } catch (GeneralSecurityException unusable) {
      throw new IOException("identity: " + unusable.getMessage(), unusable);
    }
  }

  private static NodeIdentity create(Path keyFile, Path certificateFile, Writer writer)
      throws IOException {
    try {
      KeyPair pair = KeyFiles.newKey();
      X509Certificate certificate = OwnCertificate.issue(pair.getPrivate());
      writer.write(certificateFile, toPem("CERTIFICATE", certificate.getEncoded()));
      writer.write(keyFile, toPem("PRIVATE KEY", pair.getPrivate().getEncoded()));
      return new NodeIdentity(pair.getPrivate(), certificate, true, "");
    } catch (GeneralSecurityException unusable) {
      throw new IOException("identity: cannot create a key: " + unusable.getMessage(), unusable);
    }
  }

  private static String toPem(String kind, byte[] encoded) {
    String body =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(encoded);
    return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
  }
}
