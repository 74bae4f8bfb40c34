package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.Exposure;
import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.JoinSettings;
import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.OpenParts;
import dev.sorcha.peer.client.internal.Pem;
import dev.sorcha.peer.core.health.TransactionRules;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.node.enrollment.JoinAtStart;
import dev.sorcha.peer.node.enrollment.JoinException;
import dev.sorcha.peer.node.enrollment.Joining;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.peers.PeersFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Faults of a configuration whose values are valid: missing files, expired certificates, ports in
 * use. Finding them changes no file and asks no other machine.
 */
public final class ConfigWarnings {

  /** Remaining time of a certificate that deserves a warning. A guess: two weeks to order one. */
  private static final Duration SOON = Duration.ofDays(14);

  private final NodeSettings settings;
  private final InstantSource clock;
  private final List<String> found = new ArrayList<>();

  private ConfigWarnings(NodeSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /**
   * Returns one line per fault.
   *
   * @param running whether the node runs, and therefore uses its ports itself
   */
  public static List<String> of(NodeSettings settings, boolean running, InstantSource clock) {
    ConfigWarnings warnings = new ConfigWarnings(settings, clock);
    warnings.found.addAll(settings.notInForce());
    warnings.folder("DataDir", settings.dataDir());
    warnings.folder(
        "OfflineMode.PersistencePath",
        Optional.ofNullable(settings.queueFile().toAbsolutePath().getParent())
            .orElse(settings.dataDir()));
    warnings.security();
    warnings.join();
    warnings.listeners();
    warnings.frontEnds();
    Optional<Exposure> exposure = warnings.exposure();
    if (!running) {
      exposure.ifPresent(warnings::ports);
    }
    warnings.peers();
    return List.copyOf(warnings.found);
  }

  /** The node creates missing folders, but only where it may write. */
  private void folder(String key, Path folder) {
    Path existing = folder.toAbsolutePath();
    while (existing.getParent() != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing)) {
      found.add("%s: %s is not a folder".formatted(key, existing));
    } else if (!Files.isWritable(existing)) {
      found.add("%s: this user may not write in %s".formatted(key, existing));
    }
  }

  private void frontEnds() {
    FrontEndSettings frontEnds = settings.address().frontEnds();
    if (frontEnds.addresses().isEmpty() && frontEnds.header() != FrontEndSettings.Header.NONE) {
      found.add("NetworkAddress.FrontEndHeader has no effect without NetworkAddress.FrontEnds");
    }
  }

  private void security() {
    SecuritySettings security = settings.security();
    security
        .certificate()
        .ifPresent(file ->
            certificates(
                "Security.CertificatePath",
                file,
                security.certificatePassword(),
                "Security.CertificatePassword"));
    security.trustedCas().ifPresent(file -> certificates("Security.TrustedCAs", file, "", ""));
    security.allowedPeers().ifPresent(file -> readable("Security.AllowedPeers", file));
    security.revocations().ifPresent(file -> readable("Security.RevocationList", file));
    try {
      // A missing file has its warning, and would only get another one.
      boolean present =
          Stream.of(security.trustedCas(), security.allowedPeers(), security.revocations())
              .flatMap(Optional::stream)
              .allMatch(ConfigWarnings::isReadable);
      if (present && PrivateNetwork.of(settings.dataDir()).isEmpty()) {
        NetworkSetup.rules(security, clock)
            .outdatedRevocationLists()
            .forEach(line -> found.add("Security.RevocationList: " + line));
        if (security.trustedCas().isPresent()) {
          misplacedLists(security.trustedCas().get());
        }
      }
    } catch (IOException unusable) {
      String problem = String.valueOf(unusable.getMessage());
      if (found.stream().noneMatch(line -> line.endsWith(problem))) {
        found.add(problem);
      }
    }
  }

  /** OpenSSL obeys the revocation lists in its file of authorities, so people put them there. */
  private void misplacedLists(Path authorities) throws IOException {
    for (Pem.Block block : Pem.blocks(Files.readAllBytes(authorities))) {
      if (block.label().equals("X509 CRL")) {
        found.add(
            "Security.TrustedCAs: %s of %s has no effect (move it to Security.RevocationList)"
                .formatted(block.name(), authorities));
      }
    }
  }

  private void join() {
    JoinSettings join = settings.security().join();
    join.authorityKey().ifPresent(file -> readable("Security.AuthorityKey", file));
    join.authorityCertificate()
        .ifPresent(file -> certificates("Security.AuthorityCertificate", file, "", ""));
    try {
      Optional<String> line =
          JoinAtStart.invitation(join, Files.exists(settings.dataDir().resolve("network")));
      if (line.isPresent()) {
        var _ = Joining.parse(line.get());
      }
    } catch (JoinException malformed) {
      found.add(
          (join.invitation().isPresent() ? "Security.Invitation: " : "Security.InvitationFile: ")
              + malformed.getMessage());
    } catch (IOException unreadable) {
      found.add(String.valueOf(unreadable.getMessage()));
    }
  }

  private void listeners() {
    ListenerSettings listeners = settings.listeners();
    listeners
        .certificate()
        .ifPresent(file ->
            certificates(
                "Api.CertificatePath",
                file,
                listeners.certificatePassword(),
                "Api.CertificatePassword"));
    listeners.key().ifPresent(file -> readable("Api.KeyPath", file));
    listeners.tokens().ifPresent(file -> readable("Api.Tokens", file));
  }

  private static boolean isReadable(Path file) {
    return Files.isReadable(file) && !Files.isDirectory(file);
  }

  private boolean readable(String key, Path file) {
    boolean readable = isReadable(file);
    if (!readable) {
      found.add(
          "%s: %s %s"
              .formatted(key, file, Files.exists(file) ? "cannot be read" : "does not exist"));
    }
    return readable;
  }

  private void certificates(String key, Path file, String password, String passwordKey) {
    if (!readable(key, file)) {
      return;
    }
    try {
      for (X509Certificate one : KeyFiles.readCertificates(file, password, passwordKey)) {
        Instant end = one.getNotAfter().toInstant();
        if (end.isBefore(clock.instant().plus(SOON))) {
          found.add(
              "%s: the certificate '%s' %s on %s"
                  .formatted(
                      key,
                      one.getSubjectX500Principal().getName(),
                      end.isBefore(clock.instant()) ? "expired" : "expires",
                      end));
        }
      }
    } catch (IOException unusable) {
      found.add(key + ": " + unusable.getMessage());
    }
  }

  /** It depends on the data folder, which may be on another machine, so a refusal is no error. */
  private Optional<Exposure> exposure() {
    Path file = settings.dataDir().resolve(FileNames.PEERS);
    PeersFile.Known known = isReadable(file) ? PeersFile.load(file) : PeersFile.Known.NOBODY;
    boolean isMember = Files.exists(settings.dataDir().resolve("network"));
    try {
      return Optional.of(Exposure.of(settings, isMember, known.pins(), known.peers()));
    } catch (ConfigException undecided) {
      found.addAll(undecided.problems());
      return Optional.empty();
    }
  }

  /** Binds all ports at once, so that two keys with the same port are found, too. */
  private void ports(Exposure exposure) {
    ListenerSettings listeners = settings.listeners();
    try (OpenParts bound = new OpenParts()) {
      bind("ListenPort", exposure.listenHost(), settings.port(), bound);
      bind("ApiPort", listeners.apiAddress(), settings.apiPort(), bound);
      bind("ApiGrpcPort", listeners.apiGrpcAddress(), settings.apiGrpcPort(), bound);
      bind("TelemetryPort", listeners.telemetryAddress(), settings.telemetryPort(), bound);
    }
  }

  private void bind(String key, String host, int port, OpenParts bound) {
    try {
      ServerSocket socket = bound.add(new ServerSocket());
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
    } catch (IOException taken) {
      found.add(
          "%s: %s cannot be bound: %s"
              .formatted(
                  key, new PeerAddress(host, Math.max(port, 1)), Errors.rootMessageOf(taken)));
    }
  }

  private void peers() {
    int fanout = settings.gossip().fanout();
    if (!TransactionRules.isEnough(fanout)) {
      found.add(
          "TransactionDistribution.FanoutFactor: with %d, announcements reach about %.0f %% of a large network; 0 adapts to the network"
              .formatted(fanout, 100 * TransactionRules.reach(fanout)));
    }
    if (settings.membership().minHealthyPeers() > settings.membership().maxPeers()) {
      found.add(
          "PeerDiscovery.MinHealthyPeers: %d, but MaxPeersInList allows only %d peers"
              .formatted(
                  settings.membership().minHealthyPeers(), settings.membership().maxPeers()));
    }
    settings.bootstrap().stream()
        .map(node -> node.address())
        .filter(this::isThisNode)
        .forEach(address ->
            found.add("PeerDiscovery.BootstrapNodes: %s is this node itself".formatted(address)));
  }

  private boolean isThisNode(PeerAddress address) {
    return address.port() == settings.port()
        && (address.isLoopback() || address.host().equals(settings.externalHost()));
  }
}
