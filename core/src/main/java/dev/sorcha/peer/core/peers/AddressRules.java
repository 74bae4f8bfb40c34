package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Scope;
import java.util.LinkedHashSet;
import java.util.Optional;

/**
 * Decides which claimed addresses may be dialled at all (threats A8, A10). An address must be an IP
 * literal on a port that a peer could have. Its scope may not be narrower than that of its source,
 * and it may not be this node's own. The members of a closed network may also give names and URLs.
 * A confined node takes only loopback addresses.
 */
final class AddressRules {

  /** Lower ports belong to other services. An outsider must not make this node dial them. */
  private static final int LOWEST_PORT = 1_024;

  /** Remembered addresses of this node: several interfaces and names. A guess. */
  private static final int MAX_OWN = 64;

  private final LinkedHashSet<PeerAddress> own = new LinkedHashSet<>();

  private final boolean allowsNames;

  private final int listenPort;

  /** Whether an address is configured at which a load balancer may stand before this node. */
  private final boolean hasExternalAddress;

  private boolean isConfined;

  AddressRules(PeerInfo self, int listenPort, boolean allowsNames) {
    this.listenPort = listenPort;
    this.hasExternalAddress = self.address().filter(at -> !Hosts.isLoopback(at.host())).isPresent();
    this.allowsNames = allowsNames;
    self.address().ifPresent(own::add);
  }

  /** Sets whether peers may name only addresses on this machine. */
  void setConfined(boolean confined) {
    isConfined = confined;
  }

  /** Remembers an address at which this node reached itself. */
  void addOwn(PeerAddress address) {
    if (own.size() < MAX_OWN) {
      own.add(address);
    }
  }

  boolean isOwn(PeerAddress address) {
    return own.contains(address);
  }

  /**
   * Whether a peer may name this address.
   *
   * @param tellerHost address of that peer, as its connection shows it
   */
  boolean mayName(String tellerHost, PeerAddress address) {
    if (isConfined && !address.isLoopback()) {
      return false;
    }
    if (address.isNamed()) {
      return allowsNames && isPeerPort(address.port()) && !isOwn(address);
    }
    Scope scope = Hosts.scopeOf(address.host());
    Scope teller = Hosts.scopeOf(tellerHost);
    boolean wideEnough =
        switch (teller) {
          // A peer with an unknown scope counts as one on the Internet.
          case NONE, PUBLIC -> scope == Scope.PUBLIC;
          case PRIVATE -> scope == Scope.PUBLIC || scope == Scope.PRIVATE;
          case LINK -> scope.compareTo(Scope.LINK) >= 0;
          case LOOPBACK -> scope.compareTo(Scope.LOOPBACK) >= 0 && scope != Scope.LINK;
        };
    return wideEnough && isPeerPort(address.port()) && !isOwn(address);
  }

  /** Allows the ports of HTTP, because nodes use them to pass firewalls. */
  private static boolean isPeerPort(int port) {
    return port >= LOWEST_PORT || port == 443 || port == 80;
  }

  /**
   * Corrects a peer's description of itself. The address at which this node reached the peer has
   * precedence. The observed one replaces an address that is missing or not allowed.
   */
  PeerInfo resolved(PeerInfo claim, String observedHost, Optional<PeerAddress> dialled) {
    if (dialled.isPresent()) {
      PeerAddress at = dialled.get();
      // A name may stand for several machines, so the one that answered is kept, unless the name is
      // the peer's own or a proxy has resolved it.
      boolean keepsName =
          at.isWebSocket() || dialled.equals(claim.address()) || !Hosts.isIpLiteral(observedHost);
      return claim.at(at.isNamed() && !keepsName ? new PeerAddress(observedHost, at.port()) : at);
    }
    Optional<PeerAddress> claimed = claim.address();
    if (claimed.isPresent() && mayName(observedHost, claimed.get())) {
      return claim;
    }
    if (!claim.path().isEmpty()) {
      // The port is that of a web server.
      return claim.withHost("");
    }
    PeerInfo seen = claim.withHost(Hosts.isIpLiteral(observedHost) ? observedHost : "");
    boolean usable =
        seen.address()
            .filter(at -> isPeerPort(at.port()) && !isOwn(at) && !isOwnPort(at))
            .isPresent();
    return usable ? seen : seen.withHost("");
  }

  /** Behind a load balancer on this machine, every peer seems to come from loopback. */
  private boolean isOwnPort(PeerAddress seen) {
    return hasExternalAddress && seen.port() == listenPort && Hosts.isLoopback(seen.host());
  }

  /**
   * The net group that answers for a claim. For peers on the Internet the connection decides it,
   * because a peer can name any address. In a private network every address is a group of its own.
   */
  static NetGroup tellerOf(String observedHost, Optional<PeerAddress> named) {
    boolean isPublic = Hosts.scopeOf(observedHost) == Scope.PUBLIC;
    return named.isPresent() && !isPublic
        ? NetGroup.of(named.get())
        : NetGroup.ofHost(observedHost);
  }
}
