package dev.sorcha.peer.net.faults;

import dev.sorcha.peer.net.peerport.Wire;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The network between numbered nodes of one process. Each node dials through {@link #wireOf}, which
 * puts a {@link Cable} into every connection. The cables read their faults from this class.
 *
 * <p>Any thread may call any method.
 */
public final class FaultInjector {

  /** The result of {@link #nodeAt} for a port of no node. */
  static final int UNKNOWN = -1;

  private final TcpModel tcp;
  private final boolean realistic;
  private final SplittableRandom random;

  /** Node numbers by peer port. Connections to other ports are left alone. */
  private final Map<Integer, Integer> ports = new ConcurrentHashMap<>();

  private final Set<Integer> listening = ConcurrentHashMap.newKeySet();
  private final Set<Integer> dead = ConcurrentHashMap.newKeySet();
  private final Set<Integer> offline = ConcurrentHashMap.newKeySet();
  private final Set<Integer> firewalled = ConcurrentHashMap.newKeySet();

  /** The open connections. The limits of the nodes bound their number. */
  private final Set<Cable> cables = ConcurrentHashMap.newKeySet();

  /** Nodes of the same part reach each other. A node without an entry is in part 0. */
  private volatile Map<Integer, Integer> parts = Map.of();

  private volatile Duration delay = Duration.ZERO;
  private int lastPart;

  private FaultInjector(TcpModel tcp, boolean realistic, long seed) {
    this.tcp = tcp;
    this.realistic = realistic;
    this.random = new SplittableRandom(seed);
  }

  /**
   * Creates a network with the timing of TCP. After an outage, data and dials wait for their next
   * retransmission, and the end of a connection travels like its data.
   *
   * @param seed of the jitter and the losses
   */
  public static FaultInjector realistic(TcpModel tcp, long seed) {
    return new FaultInjector(tcp, true, seed);
  }

  /** Creates a network that keeps tests short: nodes notice a repair or a crash at once. */
  public static FaultInjector immediate() {
    return new FaultInjector(TcpModel.PERFECT, false, 0);
  }

  /** Returns the wire for all dials of a node. */
  public Wire wireOf(int node) {
    return pipeline -> pipeline.addFirst(new Cable(this, node, splitRandom()));
  }

  private synchronized RandomGenerator splitRandom() {
    return random.split();
  }

  /** Sets the peer port of a node. Until then, its own dials wait. */
  public void register(int node, int port) {
    ports.put(port, node);
  }

  /**
   * Records that a node listens, for the first time or after a crash. Dials to it wait for this.
   */
  public void started(int node) {
    listening.add(node);
    dead.remove(node);
  }

  /** Separates these nodes from all others, in addition to earlier partitions. */
  public synchronized void partition(Set<Integer> nodes) {
    Map<Integer, Integer> changed = new HashMap<>(parts);
    lastPart++;
    nodes.forEach(node -> changed.put(node, lastPart));
    setParts(changed);
  }

  /** Replaces all partitions by one between the nodes below this number and the others. */
  public synchronized void partition(int border) {
    Map<Integer, Integer> changed = new HashMap<>();
    lastPart++;
    for (int node = 0; node < border; node++) {
      changed.put(node, lastPart);
    }
    setParts(changed);
  }

  /** Ends all partitions and the {@link #delay}. */
  public synchronized void heal() {
    delay = Duration.ZERO;
    setParts(Map.of());
  }

  private void setParts(Map<Integer, Integer> changed) {
    parts = changed;
    resume();
  }

  private void resume() {
    if (!realistic) {
      cables.forEach(Cable::resume);
    }
  }

  /** Ends the connections between nodes that cannot reach each other. */
  public void cutSeparated() {
    cables(Cable::isSeparated).forEach(Cable::cut);
  }

  /** Delays all further bytes by this time in each direction, in addition to the TCP model. */
  public void delay(Duration oneWay) {
    delay = oneWay;
  }

  /** Disconnects a node from all others, or connects it again. */
  public void offline(int node, boolean isOffline) {
    set(offline, node, isOffline);
    resume();
  }

  /** Switches a firewall that ends a node's gRPC connections and drops new gRPC handshakes. */
  public void blockGrpc(int node, boolean isBlocked) {
    set(firewalled, node, isBlocked);
    if (isBlocked) {
      cables(cable -> cable.touches(node) && cable.isGrpc()).forEach(Cable::cut);
    }
  }

  /** Breaks the connections of a node as if its process had died, and refuses new ones. */
  public void kill(int node) {
    dead.add(node);
    cables(cable -> cable.touches(node)).forEach(cable -> cable.kill(node));
  }

  private Stream<Cable> cables(Predicate<Cable> which) {
    return cables.stream().filter(which);
  }

  private static void set(Set<Integer> nodes, int node, boolean isMember) {
    if (isMember) {
      nodes.add(node);
    } else {
      nodes.remove(node);
    }
  }

  /** Returns whether bytes from one node reach the other. */
  public boolean passes(int from, int to) {
    Map<Integer, Integer> now = parts;
    return listening.contains(to)
        && !isOffline(from)
        && !isOffline(to)
        && now.getOrDefault(from, 0).equals(now.getOrDefault(to, 0));
  }

  /** Returns 0 for an offline node, 2 for one that a partition has split off, and otherwise 1. */
  public int side(int node) {
    if (isOffline(node)) {
      return 0;
    }
    return parts.containsKey(node) ? 2 : 1;
  }

  public boolean isPartitioned() {
    return !parts.isEmpty();
  }

  public boolean isDead(int node) {
    return dead.contains(node);
  }

  public boolean isOffline(int node) {
    return offline.contains(node);
  }

  public boolean isGrpcBlocked(int node) {
    return firewalled.contains(node);
  }

  boolean isRealistic() {
    return realistic;
  }

  TcpModel tcp() {
    return tcp;
  }

  long delayNanos() {
    return delay.toNanos();
  }

  int nodeAt(int port) {
    return ports.getOrDefault(port, UNKNOWN);
  }

  /**
   * Returns whether a node may dial. One that dials also listens, even before its start returns.
   */
  boolean admitDial(int node) {
    boolean isRegistered = ports.containsValue(node);
    if (isRegistered) {
      listening.add(node);
    }
    return isRegistered;
  }

  void opened(Cable cable) {
    cables.add(cable);
  }

  void closed(Cable cable) {
    cables.remove(cable);
  }
}
