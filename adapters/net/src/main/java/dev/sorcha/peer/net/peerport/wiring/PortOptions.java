package dev.sorcha.peer.net.peerport.wiring;

import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.peerport.CallTimeouts;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.net.peerport.carrier.FrontEnds;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a peer port.
 *
 * @param maxTransactionBytes largest body, in bytes
 * @param served protocols for peers; the demo omits some
 * @param compress whether to compress answers for peers that accept it
 * @param proxy the proxy for connections to peers
 * @param frontEnds the servers through which peers connect
 * @param connectTimeout time for this node to connect; at most 5 s
 * @param wire handlers below the connections of this node; only the demo adds some
 * @param sharesThreads whether the nodes of this process share a few threads
 * @param wantsPacing whether this node has priority topics, for which its links must be paced
 */
public record PortOptions(
    int maxTransactionBytes,
    Set<Transport> served,
    boolean compress,
    Optional<WebProxy> proxy,
    FrontEnds frontEnds,
    Duration connectTimeout,
    CallTimeouts callTimeouts,
    Wire wire,
    boolean sharesThreads,
    boolean wantsPacing) {

  public PortOptions {
    served = Set.copyOf(served);
  }
}
