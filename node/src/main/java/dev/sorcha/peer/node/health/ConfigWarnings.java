package dev.sorcha.peer.node.health;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.Exposure;
import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.ListenerSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.base.lifecycle.OpenParts;
import dev.sorcha.peer.client.internal.Pem;
import dev.sorcha.peer.core.health.TransactionRules;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.net.trust.NetworkSetup;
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

/**
 * Faults of a configuration that need not prevent a start, such as expired certificates and ports
 * in use. Finding them changes no file and asks no other machine.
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
    warnings.security();
    warnings.listeners();
    warnings.frontEnds();
    Optional<Exposure> exposure = warnings.exposure();
    if (!running) {
      exposure.ifPresent(warnings::ports);
    }
    warnings.peers();
    return List.copyOf(warnings.found);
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
    security
        .join()
        .authorityCertificate()
        .ifPresent(file -> certificates("Security.AuthorityCertificate", file, "", ""));
    try {
      if (security.trustedCas().isPresent()) {
        TrustRules rules = NetworkSetup.rules(settings.dataDir(), security, clock);
        rules
            .outdatedRevocationLists()
            .forEach(line -> found.add("Security.RevocationList: " + line));
        misplacedLists(security.trustedCas().get());
        if (security.certificate().isPresent()
            && rules.judge(NodeIdentity.read(settings.dataDir(), security).chain())
                instanceof Admission.Refused refused) {
          found.add(
              "Security.CertificatePath: peers with the same authorities would refuse this node: "
                  + refused.detail());
        }
      }
    } catch (IOException _) {
      // That prevents a start, so it is reported as an error.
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
  }

  private void certificates(String key, Path file, String password, String passwordKey) {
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
    } catch (IOException _) {
      // That prevents a start, so it is reported as an error.
    }
  }

  /** Empty if the start would be refused. */
  private Optional<Exposure> exposure() {
    Path file = settings.dataDir().resolve(FileNames.PEERS);
    PeersFile.Known known = Files.isReadable(file) ? PeersFile.load(file) : PeersFile.Known.NOBODY;
    boolean isMember = Files.exists(settings.dataDir().resolve("network"));
    try {
      return Optional.of(Exposure.of(settings, isMember, known.pins(), known.peers()));
    } catch (ConfigException _) {
      return Optional.empty();
    }
  }

  /** Finds the ports that another program uses. */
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
