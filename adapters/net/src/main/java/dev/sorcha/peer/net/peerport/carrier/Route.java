package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.PeerAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * One way to a peer: a carrier, with one IP address chosen for each name.
 *
 * @param address what is dialled
 * @param hops the proxy, if there is one, and then the peer or its web server. The last one is
 *     unresolved if the proxy looks it up.
 */
public record Route(Carrier carrier, PeerAddress address, List<InetSocketAddress> hops) {}
