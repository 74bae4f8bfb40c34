package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether a node deals with other machines. It does only if it was told whom to accept: by a
 * membership, a trust setting, or a bootstrap node on another machine, present or remembered.
 *
 * @param listenHost the address that the peer port binds
 * @param isConfined whether the node was not told, and so has only peers on its own machine
 */
public record Exposure(String listenHost, boolean isConfined) {

  /** The ways to tell a node whom to accept. */
  public static final String CHOICES =
      "create a private network with 'sorcha-peer network create NAME', join one with 'sorcha-peer"
          + " network join', name a --bootstrap node on another machine, or accept anyone with"
          + " Security.Trust: open";

  /**
   * Decides for a start.
   *
   * @param isMember whether the data folder belongs to a private network
   * @param pins the bootstrap nodes that the data folder remembers by their keys
   * @param peers the peers that it remembers
   * @throws ConfigException if the node was not told whom to accept, although its settings or its
   *     peers show that it is meant for other machines
   */
  public static Exposure of(
      NodeSettings settings, boolean isMember, List<BootstrapNode> pins, List<StoredPeer> peers)
      throws ConfigException {
    String given = settings.listenHost();
    if (isMember
        || namesTrust(settings.security())
        || bootstrapAddresses(settings, pins, peers).anyMatch(at -> !at.isLoopback())) {
      return new Exposure(given.isEmpty() ? "0.0.0.0" : given, false);
    }
    Optional<String> sign = signOfOtherMachines(settings, peers);
    if (sign.isPresent()) {
      throw new ConfigException(
          "%s, but the node was not told whom to accept (%s)".formatted(sign.get(), CHOICES));
    }
    return new Exposure(given.isEmpty() ? "127.0.0.1" : given, true);
  }

  private static boolean namesTrust(SecuritySettings security) {
    return security.trust().isPresent()
        || security.allowedPeers().isPresent()
        || security.trustedCas().isPresent()
        || !security.join().equals(JoinSettings.NONE);
  }

  private static Stream<PeerAddress> bootstrapAddresses(
      NodeSettings settings, List<BootstrapNode> pins, List<StoredPeer> peers) {
    return Stream.concat(
        Stream.concat(settings.bootstrap().stream(), pins.stream()).map(BootstrapNode::address),
        peers.stream().filter(StoredPeer::bootstrap).flatMap(it -> it.info().address().stream()));
  }

  private static Optional<String> signOfOtherMachines(
      NodeSettings settings, List<StoredPeer> peers) {
    String listen = settings.listenHost();
    if (!listen.isEmpty() && !Hosts.namesLoopback(listen)) {
      return Optional.of(Keys.LISTEN_ADDRESS.path() + " is " + listen);
    }
    String external = settings.externalHost();
    if (!external.isEmpty()
        && !PeerAddress.parse(external, NodeSettings.DEFAULT_PORT).isLoopback()) {
      return Optional.of(Keys.EXTERNAL_ADDRESS.path() + " is " + external);
    }
    return peers.stream()
        .flatMap(peer -> peer.info().address().stream())
        .filter(at -> !at.isLoopback())
        .findFirst()
        .map(at -> "the data folder has peers on other machines, such as " + at);
  }
}
