package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.gossip.GossipConfig;
import dev.sorcha.peer.core.guard.LimitsConfig;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.reconcile.ReconcileConfig;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * All nodes and the network between them, driven by one agenda.
 *
 * <p>Every node has its own IPv4 address, and the default configuration unless the {@link Cast}
 * changes it.
 */
public final class Network {

  /** Events between two checks of one node. Checking all nodes would cost more. */
  private static final int EVENTS_BETWEEN_LOOKS = 4_096;

  private final Cast cast;
  private final Agenda agenda = new Agenda();
  private final Trace trace;
  private final LinkModel wire;
  private final Geometry geometry;
  private final PendingReplies replies;
  private final TrafficCounts traffic = new TrafficCounts();
  private final Ledger ledger;
  private final SimulatedStreams streams;
  private final Dials dials;
  private final SimulatedCalls calls;
  private final SimulatedTunnels tunnels = new SimulatedTunnels(this);
  private final Conduct conduct;
  private final Sabotage sabotage;
  private final List<SimNode> nodes = new ArrayList<>();

  /** Looked up, never iterated. */
  private final HashMap<PeerAddress, SimNode> addresses = new HashMap<>();

  /** Looked up, never iterated. */
  private final HashMap<PeerId, SimNode> ids = new HashMap<>();

  private final List<SimNode> bursts = new ArrayList<>();

  /** By node; empty if nodes process bodies in no time. */
  private final List<FrameBacklog> backlogs = new ArrayList<>();

  /** Empty in open networks. */
  private Optional<Certificates> certificates = Optional.empty();

  private BiConsumer<ReplyTo<? extends Report>, Report> listener = (reply, report) -> {};
  private Predicate<Frame> lost = frame -> false;
  private Optional<NodeStatus> lastStatus = Optional.empty();
  private int looks;

  public Network(Cast cast, Sabotage sabotage) {
    this.cast = cast;
    this.sabotage = sabotage;
    int size = cast.members().size();
    SplittableRandom random = new SplittableRandom(Digest.mix(cast.seed()));
    trace = new Trace(cast, agenda);
    geometry = new Geometry(size, random.split());
    wire = new LinkModel(geometry, cast.lossPercent() / 100, random.split());
    replies = new PendingReplies(trace);
    ledger = new Ledger(trace, agenda, counted(cast));
    streams = new SimulatedStreams(this, agenda, wire);
    dials = new Dials(this, agenda, wire, streams);
    calls = new SimulatedCalls(this, agenda, wire, replies, traffic);
    conduct = new Conduct(this, trace);
    for (int i = 0; i < size; i++) {
      Participant member = cast.members().get(i);
      SimNode node = new SimNode(i, config(i, member), member, this);
      nodes.add(node);
      addresses.put(member.address(), node);
      ids.put(node.id(), node);
    }
  }

  private static boolean[] counted(Cast cast) {
    boolean[] counted = new boolean[cast.members().size()];
    for (int i = 0; i < counted.length; i++) {
      counted[i] = cast.members().get(i).counted();
    }
    return counted;
  }

  /** The id of a node. */
  public static PeerId idOf(long seed, int index) {
    String name = "node " + index + " of seed " + seed;
    return new PeerId(TxId.hash(name.getBytes(StandardCharsets.UTF_8)).hex());
  }

  private NodeConfig config(int index, Participant member) {
    PeerId id = idOf(cast.seed(), index);
    Capabilities all =
        new Capabilities(true, true, GossipConfig.DEFAULT.maxTransactionBytes())
            .withArchive(member.history().serves());
    String host = member.saysHost() ? member.address().host() : "";
    int port = member.address().port();
    PeerInfo self =
        new PeerInfo(id, host, port, List.of(Transport.GRPC_STREAM, Transport.GRPC), all);
    return NodeConfig.defaults(self)
        .withMembership(sabotage.configured(cast.membership()))
        .withLink(sabotage.configured(LinkConfig.DEFAULT))
        .withLimits(sabotage.configured(LimitsConfig.DEFAULT))
        .withGossip(sabotage.configured(GossipConfig.DEFAULT))
        .withReconcile(sabotage.configured(ReconcileConfig.DEFAULT))
        .withHistory(member.history());
  }

  SimStore newStore(SimNode node, RandomGenerator random) {
    return new SimStore(node, agenda, ledger, trace, sabotage, random);
  }

  /** Runs events until the condition holds, or until the given time. */
  public void runUntil(BooleanSupplier over, long deadlineNanos) {
    while (!over.getAsBoolean() && agenda.nextNanos() <= deadlineNanos) {
      agenda.runNext();
      if (agenda.nextNanos() > agenda.nowNanos()) {
        endBatches();
      }
      if (agenda.eventsRun() % EVENTS_BETWEEN_LOOKS == 0) {
        look();
      }
    }
  }

  private void endBatches() {
    for (int i = 0; i < bursts.size(); i++) {
      bursts.get(i).endBatch();
    }
    bursts.clear();
  }

  /** A node takes its first step at this time. */
  void onBatchOpened(SimNode node) {
    bursts.add(node);
  }

  private void look() {
    SimNode node = nodes.get(looks++ % nodes.size());
    if (node.isUp() && node.isHonest()) {
      node.receive(new Input.NodeAsked(replies.ask(node)));
    }
  }

  /** A frame arrives on a link. */
  void onFrame(SimNode to, Input.FrameArrived arrived) {
    int bytes = traffic.onFrame(arrived.link(), arrived.frame(), arrived.ours());
    streams.onRead(arrived.link(), bytes);
    if (arrived.frame() instanceof Frame.Peers(var peers, var total)
        && peers.size() > Frame.MAX_PEERS) {
      // As in the node's LinkCodec.
      return;
    }
    if (lost.test(arrived.frame())) {
      return;
    }
    sabotage
        .onWire(to.index(), arrived.frame())
        .map(frame -> new Input.FrameArrived(arrived.link(), frame, arrived.ours()))
        .ifPresent(frame -> hand(to, frame));
  }

  private void hand(SimNode to, Input.FrameArrived arrived) {
    if (backlogs.isEmpty()) {
      to.receive(arrived);
      return;
    }
    backlogs.get(to.index()).add(arrived.frame(), to.unlessCrashed(() -> to.receive(arrived)));
  }

  /** Loses frames that arrive, without a sign to anybody. */
  public void lose(Predicate<Frame> which) {
    lost = which;
  }

  /** Makes each body cost a node this much time. */
  public void limit(Duration perBody) {
    nodes.forEach(node -> backlogs.add(new FrameBacklog(agenda, perBody)));
  }

  /**
   * Makes the network a private one, before its first node starts. All certificates are expired.
   */
  public Certificates makePrivate() {
    Certificates issued = new Certificates(agenda, streams, nodes.size());
    certificates = Optional.of(issued);
    return issued;
  }

  /** Whether these nodes accept each other's certificates, if there are any. */
  boolean areValid(SimNode one, SimNode other) {
    return isValid(one) && isValid(other);
  }

  /** Whether others accept the certificate of this node, if there are any. */
  boolean isValid(SimNode node) {
    return certificates.map(shown -> shown.leftNanos(node) > 0).orElse(true);
  }

  /** Shows the certificate of a node to a peer, if there are any. */
  void showCertificate(SimNode of, SimNode to) {
    certificates.ifPresent(shown -> shown.show(of, to));
  }

  /** A node answers a local caller. */
  void onTold(SimNode node, ReplyTo<? extends Report> reply, Report report) {
    replies.onAnswered(node, reply);
    if (report instanceof Report.Status(var status)) {
      lastStatus = Optional.of(status);
      LimitChecks.broken(node.config(), status)
          .ifPresent(bound -> {
            throw trace.failure("node " + node.index() + ", " + bound);
          });
    }
    listener.accept(reply, report);
  }

  /** The status of a running node. Callable only while an event runs. */
  public NodeStatus statusOf(SimNode node) {
    lastStatus = Optional.empty();
    node.receive(new Input.NodeAsked(replies.ask(node)));
    return lastStatus.orElseThrow(() -> trace.failure("node " + node.index() + " does not answer"));
  }

  /** Sets the receiver of all answers to local callers. */
  public void listen(BiConsumer<ReplyTo<? extends Report>, Report> toReports) {
    listener = toReports;
  }

  /** Starts a node and, if necessary, its machine. */
  public void start(SimNode node, List<BootstrapNode> bootstrap) {
    boolean returns = !node.isHostUp();
    node.start(bootstrap);
    if (returns) {
      streams.onHealed();
    }
  }

  /** Kills the process of a node. Its machine stays up and resets the connections. */
  public void crash(SimNode node) {
    node.crash();
    replies.onCrashed(node);
    streams.onCrashed(node);
    calls.onCrashed(node);
  }

  /** Stops the machine of a node. Peers get no sign of it. */
  public void vanish(SimNode node) {
    node.vanish();
    replies.onCrashed(node);
    streams.onCut();
    streams.onCrashed(node);
    calls.onCrashed(node);
  }

  /** Cuts the western half off from the eastern one. */
  public void cut() {
    wire.cut(geometry.halves());
    streams.onCut();
  }

  public void heal() {
    wire.heal();
    streams.onHealed();
  }

  /** The node with this address, running or not. */
  Optional<SimNode> nodeAt(PeerAddress address) {
    return Optional.ofNullable(addresses.get(address));
  }

  /** Whether this peer exists at its stated address, running or not. */
  public boolean isAt(PeerInfo peer) {
    SimNode node = ids.get(peer.id());
    return node != null
        && node.address().port() == peer.port()
        && node.address().host().equals(peer.host());
  }

  /** The node with this id. */
  public Optional<SimNode> nodeOf(PeerId id) {
    return Optional.ofNullable(ids.get(id));
  }

  public Cast cast() {
    return cast;
  }

  public Agenda agenda() {
    return agenda;
  }

  public Trace trace() {
    return trace;
  }

  public PendingReplies replies() {
    return replies;
  }

  public TrafficCounts traffic() {
    return traffic;
  }

  public Ledger ledger() {
    return ledger;
  }

  public SimulatedStreams streams() {
    return streams;
  }

  Dials dials() {
    return dials;
  }

  SimulatedTunnels tunnels() {
    return tunnels;
  }

  SimulatedCalls calls() {
    return calls;
  }

  /** The rules for honest nodes. */
  public Conduct conduct() {
    return conduct;
  }

  public Geometry geometry() {
    return geometry;
  }

  public List<SimNode> nodes() {
    return nodes;
  }
}
