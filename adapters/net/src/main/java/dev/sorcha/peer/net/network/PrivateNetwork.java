package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.StatementStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The membership of one node in a private network: files in the folder {@code network} of its data
 * folder.
 *
 * <table>
 *   <caption>Files</caption>
 *   <tr><td>{@code network.json}</td><td>name, trust mode, and how to reach the authority</td></tr>
 *   <tr><td>{@code ca.crt}</td><td>certificate of the authority</td></tr>
 *   <tr><td>{@code member.crt}</td><td>certificate of this node</td></tr>
 *   <tr><td>{@code statements}</td><td>the signed membership</td></tr>
 *   <tr><td>{@code contacts}</td><td>addresses of other members</td></tr>
 *   <tr><td>{@code restore.mark}</td><td>see {@link RestoreMark}</td></tr>
 *   <tr><td>{@code ca.key}</td><td>the network's key, only on the authority's node</td></tr>
 * </table>
 */
public final class PrivateNetwork {

  /**
   * Name and contact of the network.
   *
   * @param open whether this node still accepts peers without a certificate
   * @param issuer peer ID of the node with the authority's key
   * @param addresses where it can be reached
   * @param lifetime of certificates
   */
  public record About(
      String name, boolean open, PeerId issuer, List<PeerAddress> addresses, Duration lifetime) {
    public About {
      addresses = List.copyOf(addresses);
    }
  }

  private record Stored(
      String schema,
      String name,
      boolean open,
      String issuer,
      List<String> addresses,
      String lifetime) {}

  private final Path folder;
  private volatile About about;

  private PrivateNetwork(Path folder, About about) {
    this.folder = folder;
    this.about = about;
  }

  /** The membership in this data folder; empty for a node of an open network. */
  public static Optional<PrivateNetwork> of(Path dataDir) throws IOException {
    return read(dataDir.resolve("network"));
  }

  private static Optional<PrivateNetwork> read(Path folder) throws IOException {
    Path file = folder.resolve("network.json");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Stored stored = JsonMapper.shared().readValue(Files.readAllBytes(file), Stored.class);
      return Optional.of(
          new PrivateNetwork(
              folder,
              new About(
                  stored.name(),
                  stored.open(),
                  new PeerId(stored.issuer()),
                  stored.addresses().stream().map(PeerAddress::parse).toList(),
                  Duration.parse(stored.lifetime()))));
    } catch (JacksonException
        | IllegalArgumentException
        | DateTimeException
        | NullPointerException damaged) {
      throw new IOException(
          file + " cannot be read: " + damaged.getMessage() + " (restore it from a backup)",
          damaged);
    }
  }

  /**
   * Writes a membership. The description comes last: without it the folder does not count.
   *
   * @param signed removals and other statements
   */
  public static PrivateNetwork write(
      Path dataDir,
      About about,
      X509Certificate authority,
      List<X509Certificate> own,
      List<String> signed)
      throws IOException {
    Path folder = dataDir.resolve("network");
    PrivateFile.createFolder(folder);
    KeyFiles.writeCertificates(folder.resolve("ca.crt"), List.of(authority));
    KeyFiles.writeCertificates(folder.resolve("member.crt"), own);
    PrivateNetwork network = new PrivateNetwork(folder, about);
    StatementStore store = network.statements();
    store.add(signed.stream().flatMap(one -> store.verified(one).stream()).toList());
    return network.with(about);
  }

  /** Writes another description. */
  public PrivateNetwork with(About changed) throws IOException {
    PrivateFile.write(
        folder.resolve("network.json"),
        JsonMapper.shared()
            .writerWithDefaultPrettyPrinter()
            .writeValueAsString(
                new Stored(
                    "network/v1",
                    changed.name(),
                    changed.open(),
                    changed.issuer().hex(),
                    changed.addresses().stream().map(PeerAddress::toString).toList(),
                    changed.lifetime().toString())));
    about = changed;
    return this;
  }

  /** Writes another key or other addresses of the authority into the description. */
  void moveAuthority(PeerId issuer, List<PeerAddress> addresses) throws IOException {
    // 'network close' may have changed the file while the node runs.
    About stored = read(folder).map(PrivateNetwork::about).orElse(about);
    with(new About(stored.name(), stored.open(), issuer, addresses, stored.lifetime()));
  }

  /** Replaces the root certificate. */
  void rootRenewed(X509Certificate root) throws IOException {
    KeyFiles.writeCertificates(folder.resolve("ca.crt"), List.of(root));
  }

  /** Replaces the certificate of this node. */
  public void renewed(List<X509Certificate> own) throws IOException {
    KeyFiles.writeCertificates(folder.resolve("member.crt"), own);
  }

  public About about() {
    return about;
  }

  /** The certificate of the authority. */
  public X509Certificate authority() throws IOException {
    return KeyFiles.readCertificates(folder.resolve("ca.crt")).getFirst();
  }

  /** The certificates that this node shows, its own first. */
  public List<X509Certificate> own() throws IOException {
    return KeyFiles.readCertificates(folder.resolve("member.crt"));
  }

  /** The content of this node's certificate. */
  public Member member() throws IOException {
    return Authority.read(own().getFirst());
  }

  /** Whether a key is removed or replaced. The list is only verified if it has any removal. */
  public boolean refuses(PeerId key) throws IOException {
    return StatementStore.mayHaveRemovals(folder)
        && statements().roster().removalOf(key).isPresent();
  }

  /**
   * Reads the signed membership. A running node must use only the instance that it started with.
   */
  public StatementStore statements() throws IOException {
    return StatementStore.open(about.name(), authority(), folder);
  }

  Path keyFile() {
    return folder.resolve("ca.key");
  }

  Path contactsFile() {
    return folder.resolve("contacts");
  }

  Path restoreMarkFile() {
    return folder.resolve("restore.mark");
  }

  Path restoreWaitFile() {
    return folder.resolve("restore.wait");
  }

  Path registerFile() {
    return folder.resolve("register.json");
  }
}
