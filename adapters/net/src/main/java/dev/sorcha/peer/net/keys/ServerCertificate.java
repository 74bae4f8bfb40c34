package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.base.files.WatchedFile;
import dev.sorcha.peer.core.model.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The certificate that the node's APIs show to their clients. It is either an operator's, read
 * again when its files change, or one that the node makes.
 *
 * <p>{@code api.crt} in the data folder always has the current one, for clients of this machine.
 */
public final class ServerCertificate {

  private static final String FILE = "api.crt";
  private static final String KEY_FILE = "api.key";

  private final Path shown;
  private final Optional<WatchedFile<Held>> files;
  private final ServerKey key;

  /** A key with its certificates, the key's own first. */
  record Held(PrivateKey key, List<X509Certificate> chain) {}

  private ServerCertificate(Path dataDir, Optional<WatchedFile<Held>> files, Held held) {
    this.shown = dataDir.resolve(FILE);
    this.files = files;
    this.key = new ServerKey(held);
  }

  /**
   * Reads an operator's certificate.
   *
   * @param certificate in any format of {@link KeyReader}
   * @param keyFile file of the private key; empty if the certificate's file has it
   * @param password of the key; empty for none
   * @throws IOException if they cannot be read or do not belong together; the message names the
   *     file and the remedy
   */
  public static ServerCertificate load(
      Path dataDir, Path certificate, Optional<Path> keyFile, String password) throws IOException {
    List<Path> paths = Stream.concat(Stream.of(certificate), keyFile.stream()).toList();
    WatchedFile<Held> files =
        new WatchedFile<>("certificate", paths, path -> read(path, keyFile.orElse(path), password));
    ServerCertificate loaded = new ServerCertificate(dataDir, Optional.of(files), files.content());
    loaded.publish();
    return loaded;
  }

  /** Fails where {@link #load} would, and writes nothing. */
  public static void check(Path certificate, Optional<Path> keyFile, String password)
      throws IOException {
    var _ = read(certificate, keyFile.orElse(certificate), password);
  }

  /**
   * Returns the node's own certificate. It is made again, for the same key, when a name is missing.
   *
   * @param required names and IP addresses that it must have
   * @param useful further ones, which a new certificate gets, too
   */
  public static ServerCertificate loadOrMake(
      Path dataDir, Collection<String> required, Collection<String> useful) throws IOException {
    Path keyFile = dataDir.resolve(KEY_FILE);
    try {
      PrivateKey key = Files.exists(keyFile) ? ownKey(keyFile) : newKey(keyFile);
      Optional<X509Certificate> known =
          known(dataDir.resolve(FILE))
              .filter(one -> belongs(one, key) && namesOf(one).containsAll(required));
      if (known.isPresent()) {
        return new ServerCertificate(
            dataDir, Optional.empty(), new Held(key, List.of(known.get())));
      }
      List<String> names = Stream.concat(required.stream(), useful.stream()).distinct().toList();
      ServerCertificate made =
          new ServerCertificate(
              dataDir,
              Optional.empty(),
              new Held(key, List.of(OwnCertificate.issueForServer(key, names))));
      made.publish();
      return made;
    } catch (GeneralSecurityException unusable) {
      throw new IOException(
          keyFile + ": " + unusable.getMessage() + " (remove it: the next start makes a new one)",
          unusable);
    }
  }

  private static PrivateKey ownKey(Path file) throws IOException, GeneralSecurityException {
    PrivateFile.require("api key", file);
    return KeyReader.read(file, KeyReader.Password.NONE).keys().stream()
        .findFirst()
        .orElseThrow(() -> new GeneralSecurityException("no key in it"));
  }

  private static PrivateKey newKey(Path file) throws IOException {
    KeyPair pair = KeyFiles.newKey();
    KeyFiles.writeKey(file, pair.getPrivate(), new char[0]);
    return pair.getPrivate();
  }

  /** A damaged file counts as none: the node can make the certificate again. */
  private static Optional<X509Certificate> known(Path file) {
    try {
      return Files.exists(file)
          ? Optional.of(KeyFiles.readCertificates(file).getFirst())
          : Optional.empty();
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  private static boolean belongs(X509Certificate certificate, PrivateKey key) {
    try {
      return certificate.getPublicKey().equals(OwnCertificate.publicOf(key));
    } catch (GeneralSecurityException other) {
      return false;
    }
  }

  /** The names and IP addresses of a certificate, as {@link Hosts#canonical} writes them. */
  static Set<String> namesOf(X509Certificate certificate) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names == null
          ? Set.of()
          : names.stream()
              .map(name -> Hosts.canonical(Objects.toString(name.get(1))))
              .collect(Collectors.toSet());
    } catch (GeneralSecurityException unreadable) {
      return Set.of();
    }
  }

  private static Held read(Path certificate, Path keyFile, String password) throws IOException {
    KeyReader.Password of = new KeyReader.Password(password, "Api.CertificatePassword");
    List<X509Certificate> certificates = KeyReader.read(certificate, of).certificates();
    List<PrivateKey> keys = KeyReader.read(keyFile, of).keys();
    if (certificates.isEmpty()) {
      throw new IOException(certificate + ": no certificate (expected: PEM or PFX)");
    }
    if (keys.isEmpty()) {
      throw new IOException(keyFile + ": no private key (name its file in Api.KeyPath)");
    }
    for (PrivateKey key : keys) {
      try {
        List<X509Certificate> chain =
            KeyFiles.chainOf(OwnCertificate.publicOf(key), new ArrayList<>(certificates));
        if (!chain.isEmpty()) {
          return new Held(key, chain);
        }
      } catch (GeneralSecurityException other) {
        throw new IOException(keyFile + ": " + other.getMessage(), other);
      }
    }
    throw new IOException(
        keyFile + ": the key does not belong to " + certificate + " (copy both again)");
  }

  private void publish() throws IOException {
    KeyFiles.writeCertificates(shown, List.of(key.current().chain().getFirst()));
  }

  /** Shows the operator's certificate of now from the next connection on. Open ones stay. */
  public void refresh() throws IOException {
    if (files.isPresent() && files.get().refresh()) {
      key.replace(files.get().content());
      publish();
    }
  }

  /** Why the operator's files could not be read again; empty if they are in force. */
  public Optional<String> problem() {
    return files.flatMap(WatchedFile::problem);
  }

  /** End of the certificate that is shown. */
  public Instant until() {
    return key.current().chain().getFirst().getNotAfter().toInstant();
  }

  /** PEM file with the current certificate, which clients of this machine trust. */
  public Path file() {
    return shown;
  }

  /** TLS of a server with this certificate. It asks clients for none. */
  public SSLContext context() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      // Without an empty list the JDK reads all authorities that it knows.
      context.init(new KeyManager[] {key}, new TrustManager[0], null);
      return context;
    } catch (GeneralSecurityException unusable) {
      throw new IOException("api certificate: " + unusable.getMessage(), unusable);
    }
  }
}
