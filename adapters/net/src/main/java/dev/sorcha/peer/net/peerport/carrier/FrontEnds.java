package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.base.config.FrontEndSettings;
import dev.sorcha.peer.base.config.FrontEndSettings.Header;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Scope;
import java.util.List;

/**
 * Tells the addresses of front ends from those of peers.
 *
 * @param suspectsLoopback whether a connection from loopback probably comes from a load balancer
 *     that the operator has not listed
 */
public record FrontEnds(FrontEndSettings settings, boolean suspectsLoopback) {

  /** Peers connect directly. */
  public static final FrontEnds NONE = new FrontEnds(FrontEndSettings.NONE, false);

  public static FrontEnds of(NodeSettings node) {
    FrontEndSettings settings = node.address().frontEnds();
    return new FrontEnds(
        settings, settings.addresses().isEmpty() && advertisesAnotherListener(node));
  }

  /** Whether peers on the Internet are told a TCP address at which something else listens. */
  private static boolean advertisesAnotherListener(NodeSettings node) {
    if (node.externalHost().isEmpty()) {
      return false;
    }
    // An address cannot have the port 0, which asks for any free one.
    int ownPort = Math.max(1, node.port());
    PeerAddress external = PeerAddress.parse(node.externalHost(), ownPort);
    boolean mayBePublic =
        external.isNamed()
            ? !external.host().equalsIgnoreCase("localhost")
            : Hosts.scopeOf(external.host()) == Scope.PUBLIC;
    return mayBePublic
        && !external.isWebSocket()
        && (external.port() != ownPort || Hosts.isLoopback(node.listenHost()));
  }

  boolean isListed(String host) {
    return settings.addresses().stream().anyMatch(range -> range.contains(host));
  }

  boolean isIntermediary(String host) {
    return isListed(host) || (suspectsLoopback && Hosts.isLoopback(host));
  }

  /** Returns the header that is trusted on connections from this address. */
  Header headerFrom(String host) {
    return isListed(host) ? settings.header() : Header.NONE;
  }

  /**
   * Returns the last hop that is not a front end, or an empty string if its address is unknown. The
   * client may have invented the hops before it.
   *
   * @param hops the addresses that the front end reports, with the nearest last
   */
  String clientOf(String frontEnd, List<String> hops) {
    String client = hops.reversed().stream().filter(hop -> !isListed(hop)).findFirst().orElse("");
    return switch (Hosts.scopeOf(client)) {
      case PUBLIC, PRIVATE -> client;
      // These addresses mean something else on another machine.
      case LOOPBACK, LINK -> Hosts.isLoopback(frontEnd) ? client : "";
      case NONE -> "";
    };
  }
}
