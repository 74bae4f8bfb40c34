package dev.sorcha.peer.net.peerport.codec;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;

/**
 * Finds this node's host for a registration if the core names none.
 *
 * <p>Nodes of this program take an empty host for the address that they see. Legacy peers refuse
 * it, so they receive the local address from which this machine reaches them.
 */
public final class OwnHost {

  /** The limit of remembered nodes: twice the channels that unary calls may keep open. */
  private static final int MAX = 512;

  private final LinkedHashSet<PeerId> ours = new LinkedHashSet<>();

  /** Learns from a pong whether a peer runs this program: such a peer names its own ID. */
  public synchronized void onPong(PeerId peer, String named) {
    if (!named.equals(peer.hex())) {
      ours.remove(peer);
    } else if (ours.add(peer) && ours.size() > MAX) {
      ours.removeFirst();
    }
  }

  /** Whether a registration at this peer needs a host that the core does not name. */
  public synchronized boolean isNeeded(PeerId peer, PeerInfo claim) {
    return claim.host().isEmpty() && claim.port() != 0 && !ours.contains(peer);
  }

  /**
   * This machine's local address for packets to a peer; empty if there is no route. May block for a
   * name look-up.
   */
  public static String towards(PeerAddress peer) {
    // Connecting a datagram socket only reads the routing table, and sends nothing.
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName(peer.host()), peer.port()));
      InetAddress own = socket.getLocalAddress();
      return own.isAnyLocalAddress() ? "" : own.getHostAddress().replaceFirst("%.*", "");
    } catch (SocketException | UnknownHostException noWay) {
      return "";
    }
  }
}
