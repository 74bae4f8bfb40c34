package dev.sorcha.peer.base.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings about the network of a node and its members.
 *
 * @param network name of the network; empty for the unnamed one, or for that of the data folder
 * @param trust peers to accept; empty if the data folder and the other settings decide
 * @param allowedPeers file of peer IDs for {@link Trust#LIST}
 * @param certificate file with the node's own certificates, and perhaps its key
 * @param key file with that key; without it in either file, it is the one in the data folder
 * @param certificatePassword password of that file, or empty
 * @param trustedCas file with the certificates of trusted authorities
 * @param revocations file with revocation lists of these authorities
 * @param caPassphrase passphrase of the network authority's key, or empty
 * @param join how the node becomes a member of a private network at its start
 */
public record SecuritySettings(
    String network,
    Optional<Trust> trust,
    Optional<Path> allowedPeers,
    Optional<Path> certificate,
    Optional<Path> key,
    String certificatePassword,
    Optional<Path> trustedCas,
    Optional<Path> revocations,
    String caPassphrase,
    JoinSettings join) {

  /** Settings of a node that does not join a network at its start. */
  public SecuritySettings(
      String network,
      Optional<Trust> trust,
      Optional<Path> allowedPeers,
      Optional<Path> certificate,
      String certificatePassword,
      Optional<Path> trustedCas,
      Optional<Path> revocations,
      String caPassphrase) {
    this(
        network,
        trust,
        allowedPeers,
        certificate,
        Optional.empty(),
        certificatePassword,
        trustedCas,
        revocations,
        caPassphrase,
        JoinSettings.NONE);
  }

  /** The peers that a node accepts. */
  public enum Trust {
    /** Peers with any key. */
    OPEN,
    /** Peers in a file. */
    LIST,
    /** Peers with a certificate of a trusted authority. */
    CA
  }

  /** No choice, so that the data folder and the bootstrap nodes decide. */
  public static final SecuritySettings DEFAULT =
      new SecuritySettings(
          "",
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          "",
          Optional.empty(),
          Optional.empty(),
          "");

  /** A copy that accepts these peers. */
  public SecuritySettings withTrust(Trust accepted) {
    return new SecuritySettings(
        network,
        Optional.of(accepted),
        allowedPeers,
        certificate,
        key,
        certificatePassword,
        trustedCas,
        revocations,
        caPassphrase,
        join);
  }

  /** A copy with the passphrase of the authority's key. */
  public SecuritySettings withCaPassphrase(String passphrase) {
    return new SecuritySettings(
        network,
        trust,
        allowedPeers,
        certificate,
        key,
        certificatePassword,
        trustedCas,
        revocations,
        passphrase,
        join);
  }

  /** A copy with another way to join a network. */
  public SecuritySettings withJoin(JoinSettings changed) {
    return new SecuritySettings(
        network,
        trust,
        allowedPeers,
        certificate,
        key,
        certificatePassword,
        trustedCas,
        revocations,
        caPassphrase,
        changed);
  }

  /** Hides the passwords. */
  @Override
  public String toString() {
    return "SecuritySettings[network=" + network + ", trust=" + trust + "]";
  }
}
