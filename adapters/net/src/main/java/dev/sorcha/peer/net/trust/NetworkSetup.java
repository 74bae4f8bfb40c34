package dev.sorcha.peer.net.trust;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.Purpose;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.config.SecuritySettings.Trust;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.network.NextKey;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.StagedMembership;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import dev.sorcha.peer.net.tls.SharedLists;
import dev.sorcha.peer.net.tls.TrustRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The identity of a node and the rules of its network, from the configuration and the data folder.
 *
 * @param network membership in a private network
 * @param keyInSettings whether a file of the operator gives the node's key or certificate
 */
public record NetworkSetup(
    NodeIdentity identity,
    TrustRules rules,
    Optional<PrivateNetwork> network,
    boolean keyInSettings) {

  /**
   * Reads the identity, or makes one.
   *
   * @throws IOException if a file is unusable or settings contradict each other; the message names
   *     the remedy
   */
  public static NetworkSetup of(Path dataDir, SecuritySettings settings, InstantSource clock)
      throws IOException {
    return of(identity(dataDir, settings), dataDir, settings, clock);
  }

  /** Returns what {@link #of} would, and fails where it would, but writes nothing. */
  public static NetworkSetup preview(Path dataDir, SecuritySettings settings, InstantSource clock)
      throws IOException {
    return of(NodeIdentity.read(dataDir, settings), dataDir, settings, clock);
  }

  private static NetworkSetup of(
      NodeIdentity identity, Path dataDir, SecuritySettings settings, InstantSource clock)
      throws IOException {
    Optional<PrivateNetwork> network = PrivateNetwork.of(dataDir);
    if (network.isPresent()) {
      return ofMember(identity, network.get(), settings, clock);
    }
    // This also holds if the folder cannot be entered, because another user created it.
    if (!Files.notExists(dataDir.resolve("network/member.crt"))) {
      throw new IOException(
          "%s is missing or cannot be read, and the node would start as an open node (correct the owner of its folder, restore it from a backup, or join again with 'sorcha-peer network join')"
              .formatted(dataDir.resolve("network/network.json")));
    }
    return new NetworkSetup(
        identity,
        rules(dataDir, settings, clock),
        Optional.empty(),
        settings.certificate().isPresent());
  }

  /**
   * Reads the rules for a node outside of private networks.
   *
   * @throws IOException if a file is unusable or settings contradict each other
   */
  public static TrustRules rules(Path dataDir, SecuritySettings settings, InstantSource clock)
      throws IOException {
    List<X509Certificate> authorities =
        settings.trustedCas().isPresent() ? authorities(settings.trustedCas().get()) : List.of();
    Trust trust = settings.trust().orElse(usual(settings));
    if (trust == Trust.CA && authorities.isEmpty()) {
      throw new IOException(
          "Security.Trust: ca needs Security.TrustedCAs, or a data folder that belongs to a private"
              + " network ('sorcha-peer network create NAME', 'network join')");
    }
    if (trust == Trust.LIST && settings.allowedPeers().isEmpty()) {
      throw new IOException("Security.Trust: list needs Security.AllowedPeers");
    }
    return TrustRules.of(
        new TrustRules.Sources(
            settings.network(),
            settings.network(),
            mode(trust),
            authorities,
            settings.allowedPeers(),
            settings.revocations(),
            Optional.empty(),
            settings.trustedCas().map(_ -> dataDir.resolve(SharedLists.FOLDER))),
        clock);
  }

  /**
   * Reads a file of authorities. It may also contain certificates of nodes, which count nothing.
   */
  private static List<X509Certificate> authorities(Path file) throws IOException {
    List<X509Certificate> all = KeyFiles.readCertificates(file);
    List<X509Certificate> authorities =
        all.stream()
            .filter(one ->
                one.getBasicConstraints() >= 0
                    // Old roots are of version 1, without constraints.
                    || (one.getVersion() == 1
                        && one.getIssuerX500Principal().equals(one.getSubjectX500Principal())))
            .toList();
    if (authorities.isEmpty()) {
      throw new IOException(
          "Security.TrustedCAs: %s contains '%s', which is no authority (expected: the certificate of the authority that signed it)"
              .formatted(file, all.getFirst().getSubjectX500Principal().getName()));
    }
    return authorities;
  }

  private static Trust usual(SecuritySettings settings) {
    if (settings.trustedCas().isPresent()) {
      return Trust.CA;
    }
    return settings.allowedPeers().isPresent() ? Trust.LIST : Trust.OPEN;
  }

  private static TrustRules.Mode mode(Trust trust) {
    return switch (trust) {
      case OPEN -> TrustRules.Mode.OPEN;
      case LIST -> TrustRules.Mode.LIST;
      case CA -> TrustRules.Mode.CA;
    };
  }

  /** Completes a pending join or change of the key, and then reads the identity or makes one. */
  public static NodeIdentity identity(Path dataDir, SecuritySettings settings) throws IOException {
    var _ = new StagedMembership(dataDir).commit();
    NextKey.apply(dataDir);
    return NodeIdentity.loadOrCreate(dataDir, settings);
  }

  private static NetworkSetup ofMember(
      NodeIdentity identity, PrivateNetwork network, SecuritySettings settings, InstantSource clock)
      throws IOException {
    String name = network.about().name();
    if (!settings.network().isEmpty() && !settings.network().equals(name)) {
      throw new IOException(
          "Network: '%s', but the data folder belongs to network '%s' (remove the setting, or use another folder)"
              .formatted(settings.network(), name));
    }
    if (settings.trustedCas().isPresent()) {
      throw new IOException(
          "Security.TrustedCAs: the data folder belongs to network '%s', which has its own authority (remove the setting, or use another folder)"
              .formatted(name));
    }
    List<X509Certificate> own = network.own();
    if (settings.certificate().isPresent()
        && !own.getFirst().getPublicKey().equals(identity.certificate().getPublicKey())) {
      throw new IOException(
          "Security.CertificatePath: %s has another key than this member of network '%s' (remove the setting: the network's authority issues the certificate)"
              .formatted(settings.certificate().get(), name));
    }
    if (!own.getFirst().getPublicKey().equals(identity.certificate().getPublicKey())) {
      throw new IOException(
          "network/member.crt belongs to another key than node.key (join network '%s' again with a new invitation; if the old node.key is only this node's, you can instead put it back and run 'sorcha-peer network change-key')"
              .formatted(name));
    }
    Trust trust = settings.trust().orElse(network.about().open() ? Trust.OPEN : Trust.CA);
    TrustRules rules =
        TrustRules.of(
            new TrustRules.Sources(
                // While the network becomes private, nodes without a certificate must still fit.
                trust == Trust.OPEN ? settings.network() : name,
                name,
                mode(trust),
                List.of(network.authority()),
                settings.allowedPeers(),
                settings.revocations(),
                Optional.of(network.statements())),
            clock);
    return new NetworkSetup(
        identity.with(own), rules, Optional.of(network), settings.certificate().isPresent());
  }

  /** Whether the node accepts only peers with a certificate, or those on its allow list. */
  public boolean isClosed() {
    return rules.mode() != TrustRules.Mode.OPEN;
  }

  /** The content of this node's certificate, in a private network. */
  public Optional<Member> member() throws IOException {
    return network.isPresent() ? Optional.of(network.get().member()) : Optional.empty();
  }

  /** One line about the network for the start; empty for the unnamed, open one. */
  public Optional<String> describe() throws IOException {
    if (network.isPresent()) {
      Member member = network.get().member();
      return Optional.of(
          "%s  member '%s', %s, certificate until %s%s"
              .formatted(
                  member.network(),
                  member.name(),
                  member.role(),
                  member.until(),
                  rules.mode() == TrustRules.Mode.OPEN ? "; still open to everybody" : ""));
    }
    return rules.mode() == TrustRules.Mode.OPEN && rules.network().isEmpty()
        ? Optional.empty()
        : Optional.of(
            (rules.network().isEmpty() ? "unnamed" : rules.network())
                + "  trust: "
                + rules.mode().name().toLowerCase(Locale.ROOT));
  }

  /** The configured bootstrap nodes, and in a private network the authority's node. */
  public List<BootstrapNode> bootstrap(List<BootstrapNode> configured) {
    List<BootstrapNode> all = new ArrayList<>(configured);
    network.ifPresent(one -> {
      PrivateNetwork.About about = one.about();
      if (!about.issuer().equals(identity.id())) {
        about.addresses().stream()
            // Its certificate proves that it is a member, and its key may change.
            .map(at -> new BootstrapNode(at, Optional.empty()))
            .filter(
                node -> configured.stream().noneMatch(it -> it.address().equals(node.address())))
            .forEach(all::add);
      }
    });
    return all;
  }

  /** Whether this node's certificate limits it to some topics. */
  public boolean isLeaf() {
    return network.isPresent() && MemberCertificate.isLeaf(identity.certificate());
  }

  /** The roles of this node: its certificate limits its configuration. */
  public Roles roles(Roles configured) throws IOException {
    if (isLeaf()) {
      return new Roles(configured.distributes(), false);
    }
    return network.isPresent() && network.get().member().readOnly()
        ? new Roles(false, false)
        : configured;
  }

  /** The purposes of this node, by its settings and its membership. */
  public Set<Purpose> purposes(NodeSettings settings) {
    Set<Purpose> purposes = Purpose.of(settings);
    if (network.isPresent()) {
      purposes.add(Purpose.PRIVATE_NETWORK);
      if (isClosed()) {
        purposes.add(Purpose.MEMBERS_ONLY);
      }
      // A member uses its allow list only if Security.Trust says so.
      purposes.removeIf(it -> it == Purpose.ALLOW_LIST && rules.mode() != TrustRules.Mode.LIST);
    }
    return purposes;
  }
}
