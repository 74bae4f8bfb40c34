package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.PeerIds;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.RootCertificates;
import dev.sorcha.peer.net.network.authority.StatementStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Makes a node that is not running a member without an invitation, by using the network's key. */
public final class Founding {

  /** The lifetime of certificates unless the network was created with another one. */
  public static final Duration LIFETIME = Duration.ofDays(90);

  /** The inviter of a network's first member. */
  static final String FOUNDER = "network create";

  private Founding() {}

  /**
   * Creates a network whose first member is the node of this data folder.
   *
   * @param open whether members still accept peers without a certificate
   * @param passphrase encrypts the authority's key; empty for none
   */
  public static PrivateNetwork create(
      Path dataDir,
      String name,
      PublicKey first,
      String firstName,
      List<PeerAddress> addresses,
      boolean open,
      char[] passphrase,
      Duration lifetime,
      InstantSource clock)
      throws IOException {
    if (PrivateNetwork.of(dataDir).isPresent()) {
      throw new IOException("this node belongs to a private network already");
    }
    Authority.requireName(firstName);
    Path folder = PrivateFile.createFolder(dataDir.resolve("network"));
    Instant now = clock.instant();
    Authority authority =
        Authority.create(name, folder.resolve("ca.key"), folder.resolve("ca.crt"), passphrase, now);
    var about = new PrivateNetwork.About(name, open, PeerIds.of(first), addresses, lifetime);
    return enter(dataDir, about, authority, first, firstName, FOUNDER, now);
  }

  /**
   * Admits the node of this data folder to the network that a root certificate names, without
   * asking any other node. It does nothing if the node is a member of that network already.
   *
   * @throws IOException if the key does not belong to the certificate, or if the node is a member
   *     of another network
   */
  public static PrivateNetwork admitSelf(
      Path dataDir,
      PublicKey own,
      String name,
      Path keyFile,
      Path certificateFile,
      char[] passphrase,
      InstantSource clock)
      throws IOException {
    X509Certificate root = KeyFiles.readCertificates(certificateFile).getFirst();
    String network = RootCertificates.networkOf(root);
    Authority authority = Authority.open(network, keyFile, root, passphrase);
    Optional<PrivateNetwork> present = PrivateNetwork.of(dataDir);
    if (present.isPresent()) {
      if (!present.get().authority().getPublicKey().equals(root.getPublicKey())) {
        throw new IOException(
            "this node belongs to a network '%s' with another authority than %s (use that network's key, or another data folder)"
                .formatted(present.get().about().name(), certificateFile));
      }
      return present.get();
    }
    Instant now = clock.instant();
    if (now.isBefore(root.getNotBefore().toInstant())) {
      throw ClockRules.beforeRoot(root, now);
    }
    if (Signer.isRootDue(root, LIFETIME, now)) {
      authority = authority.renewed(now);
    }
    var about = new PrivateNetwork.About(network, false, PeerIds.of(own), List.of(), LIFETIME);
    return enter(dataDir, about, authority, own, name, MemberState.SELF_ADMITTED, now);
  }

  private static PrivateNetwork enter(
      Path dataDir,
      PrivateNetwork.About about,
      Authority authority,
      PublicKey key,
      String name,
      String invitedBy,
      Instant now)
      throws IOException {
    X509Certificate own = authority.issue(key, name, false, about.lifetime(), now);
    PeerId id = PeerIds.of(key);
    Path folder = PrivateFile.createFolder(dataDir.resolve("network"));
    StatementStore statements = StatementStore.open(about.name(), authority.certificate(), folder);
    authority.sign(
        statements,
        invitedBy.equals(FOUNDER) ? Signer.FOUNDING_VERSION : Signer.PROVISIONAL_VERSION,
        new Claim.Authority(id, about.addresses(), now, List.of()));
    Instant until = own.getNotAfter().toInstant();
    authority.sign(
        statements,
        List.of(
            new Claim.Admission(id, id, name, false, now, invitedBy, "", Optional.empty(), until)));
    return PrivateNetwork.write(dataDir, about, authority.certificate(), List.of(own), List.of());
  }
}
