package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.trace.TraceConfig;
import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.node.local.LocalPeers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of a demo. The first one is the bootstrap node of all others, and serves the local API
 * for commands in another terminal. If a partition is possible, one node of the second half serves
 * it, too. The other nodes only talk to peers.
 *
 * <p>A demo that people watch is a private network, so its nodes have certified names and share
 * their summaries. Its first node has a subscriber, and its second one is an archive node.
 */
public final class DemoNetwork implements AutoCloseable {

  /** Nodes that cannot be killed. */
  static final int MIN = 2;

  /** Above this size, joining and summaries would take too much of one process's time. */
  private static final int MAX_WATCHED = 50;

  private static final String SUBSCRIBER = "ledger";

  /** The topic in which a user can try tables of values. */
  static final String VALUES_TOPIC = "prices";

  private static final String LOOPBACK = "127.0.0.1";
  private static final List<String> TREES =
      List.of(
          "alder", "birch", "cedar", "dogwood", "elm", "fir", "ginkgo", "hazel", "ivy", "juniper");

  private static volatile boolean exiting;

  /** In the order of their start, which is their number. Killed nodes stay in the list. */
  private final List<PeerNode> nodes = new CopyOnWriteArrayList<>();

  private final Set<Integer> dead = ConcurrentHashMap.newKeySet();
  private final Map<PeerId, Integer> numbers = new ConcurrentHashMap<>();
  private final List<Thread> closing = new CopyOnWriteArrayList<>();
  private final Path directory;
  private final boolean keep;
  private final Optional<Set<Transport>> left;
  private final Optional<FaultInjector> faults;

  /** Whether the nodes provide everything that the dashboard can show. */
  private final boolean watched;

  private final LocalPeers applications = new LocalPeers(nodes::getFirst);

  /** Number of the node that serves the API in the second half, if a partition is possible. */
  private final int second;

  /** A node and its number. */
  record Numbered(int number, PeerNode node) {}

  /** When the last node was started. */
  private long startedNanos;

  /** Set without the lock, so that no further node starts while {@link #close} waits for it. */
  private volatile boolean closed;

  /** Guarded by this. */
  private boolean stopped;

  private DemoNetwork(
      int count,
      boolean watched,
      Path directory,
      boolean keep,
      Optional<Set<Transport>> left,
      Optional<FaultInjector> faults) {
    this.second = count / 2;
    this.watched = watched;
    this.directory = directory;
    this.keep = keep;
    this.left = left;
    this.faults = faults;
  }

  /** Starts the nodes of an open network, for measurements. */
  public static DemoNetwork start(int count) throws StartException, IOException {
    return start(
        count, false, Optional.empty(), Optional.empty(), Optional.empty(), StartProgress.silent());
  }

  /**
   * Starts nodes one after the other.
   *
   * @param left protocols that every third server serves; empty for all
   * @param keep folder for the nodes' data; empty to remove the data at the end
   * @param faults injected into connections between nodes; empty for none
   */
  static DemoNetwork start(
      int count,
      Optional<Set<Transport>> left,
      Optional<Path> keep,
      Optional<FaultInjector> faults,
      StartProgress progress)
      throws StartException, IOException {
    return start(count, count <= MAX_WATCHED, left, keep, faults, progress);
  }

  private static DemoNetwork start(
      int count,
      boolean watched,
      Optional<Set<Transport>> left,
      Optional<Path> keep,
      Optional<FaultInjector> faults,
      StartProgress progress)
      throws StartException, IOException {
    Path directory =
        keep.isPresent()
            ? Files.createDirectories(keep.get())
            : Files.createTempDirectory("sorcha-peer-demo-");
    DemoNetwork network =
        new DemoNetwork(count, watched, directory, keep.isPresent(), left, faults);
    // ^C removes the data, too.
    Runtime.getRuntime().addShutdownHook(new Thread(network::closeAtExit, "demo-clean-up"));
    try {
      network.startOne(0);
      network.plugIn(0);
      // Every running member would pass each admission on to all the others.
      for (int i = 1; i < count; i++) {
        network.enrol(i);
        progress.reached(StartProgress.Step.JOINED, i + 1);
      }
      for (int i = 1; i < count; i++) {
        network.startOne(i);
        network.plugIn(i);
        progress.reached(StartProgress.Step.STARTED, i + 1);
      }
      network.startedNanos = System.nanoTime();
      if (watched) {
        var _ = network.applications.connect().subscriber(SUBSCRIBER).consume(_ -> {});
      }
      return network;
    } catch (StartException | RuntimeException problem) {
      network.close();
      throw problem;
    }
  }

  private void closeAtExit() {
    exiting = true;
    close();
  }

  /** Whether a signal is ending the process. Calls then fail because their nodes are stopping. */
  public static boolean isExiting() {
    return exiting;
  }

  /** Starts a node. {@link #close} waits for it, so that it leaves no folder behind. */
  private synchronized void startOne(int index) throws StartException {
    String name = nameOf(index);
    enrol(index);
    NodeSettings settings =
        NodeSettings.defaults(name, directory.resolve(name))
            .with(changes -> {
              changes.listenHost = LOOPBACK;
              changes.anyPorts();
              changes.sharesThreads = true;
              // All nodes of a demo share their traces, so that a trace is complete.
              changes.trace = TraceConfig.DEFAULT.withShares(true);
              if (watched) {
                changes.shareSummary = Optional.of(true);
              }
              // A kept folder must stay an archive node, whatever the size of the next demo.
              if (index == 1 && (watched || keep)) {
                changes.retention = changes.retention.withArchive(true);
              }
              // Commands can reach only these two.
              if (faults.isPresent() && (index == 0 || index == second)) {
                changes.topics = changes.topics.withValues(List.of(VALUES_TOPIC));
              }
              // This includes the first node, so commands show the effect.
              if (index % 3 == 0) {
                left.ifPresent(served -> changes.served = served);
              }
            });
    if (index > 0) {
      PeerNode first = nodes.getFirst();
      settings =
          settings.with(changes -> {
            changes.bootstrap =
                List.of(new BootstrapNode(first.peerAddress(), Optional.of(first.id())));
            changes.localListeners = faults.isPresent() && index == second;
          });
    }
    PeerNode node =
        PeerNode.start(
            settings, StartupLog.SILENT, faults.map(it -> it.wireOf(index)).orElse(Wire.PLAIN));
    numbers.put(node.id(), index);
    nodes.add(node);
  }

  /** Joining needs gRPC, so a demo with blocked transports stays an open network. */
  private synchronized void enrol(int index) throws StartException {
    if (closed) {
      throw new IllegalStateException("the demo has ended");
    }
    String name = nameOf(index);
    Path first = directory.resolve(nameOf(0));
    try {
      if (index == 0 && watched && left.isEmpty()) {
        DemoMembership.create(first, name);
      } else if (index > 0 && DemoMembership.isMember(first)) {
        DemoMembership.join(directory.resolve(name), name, nodes.getFirst(), first);
      }
    } catch (IOException failure) {
      throw new StartException("join", 75, name + ": " + failure.getMessage(), failure);
    }
  }

  /** The name of a node with this number. */
  static String nameOf(int number) {
    return TREES.get(number % TREES.size()) + (number < TREES.size() ? "" : number / TREES.size());
  }

  /** Makes a node reachable. With faults, it can neither dial nor be dialled before. */
  private void plugIn(int number) {
    faults.ifPresent(it -> {
      it.started(number);
      it.register(number, nodes.get(number).peerAddress().port());
    });
  }

  /** Starts another node, which knows only the first one. */
  public PeerNode join() throws StartException {
    startOne(nodes.size());
    plugIn(nodes.size() - 1);
    startedNanos = System.nanoTime();
    return nodes.getLast();
  }

  /** Starts another node and records all its deliveries, which requires the fault injector. */
  Numbered join(DemoLedger ledger) throws StartException {
    int number = nodes.size();
    startOne(number);
    listen(number, ledger);
    ledger.joined(number);
    plugIn(number);
    return new Numbered(number, nodes.get(number));
  }

  /**
   * Kills a node as if its process had died: its connections break without a goodbye. Afterwards
   * the node is stopped, too.
   */
  void kill(int number, DemoLedger ledger) {
    dead.add(number);
    faults.ifPresent(it -> it.kill(number));
    ledger.killed(number);
    closing.add(Thread.ofVirtual().start(nodes.get(number)::close));
  }

  /** Whether this is a living node. */
  boolean isLiving(PeerId id) {
    int number = numberOf(id);
    return number != DemoLedger.NOBODY && !isDead(number);
  }

  boolean isDead(int number) {
    return dead.contains(number);
  }

  /** Records all further deliveries. */
  public void listen(DemoLedger ledger) {
    for (int number = 0; number < nodes.size(); number++) {
      listen(number, ledger);
    }
  }

  private void listen(int number, DemoLedger ledger) {
    nodes
        .get(number)
        .onDelivered(batch -> {
          long now = System.nanoTime();
          batch.forEach(row ->
              ledger.delivered(
                  row.id(),
                  row.sizeBytes(),
                  number,
                  row.from().map(this::numberOf).orElse(DemoLedger.NOBODY),
                  now));
        });
  }

  private int numberOf(PeerId id) {
    return numbers.getOrDefault(id, DemoLedger.NOBODY);
  }

  /** All started nodes, including killed ones. */
  public List<PeerNode> nodes() {
    return nodes;
  }

  /** All living nodes. */
  List<Numbered> living() {
    List<Numbered> living = new ArrayList<>();
    for (int number = 0; number < nodes.size(); number++) {
      if (!dead.contains(number)) {
        living.add(new Numbered(number, nodes.get(number)));
      }
    }
    return living;
  }

  /**
   * The living node that a key affects. Keys prefer different nodes, because one node alone is no
   * network.
   */
  Optional<Numbered> target(DemoKey key) {
    List<Numbered> living = living();
    int last = living.size() - 1;
    return switch (key) {
      // The first node stays, because it serves the dashboard.
      case KILL -> living.size() <= MIN ? Optional.empty() : Optional.of(living.get(last));
      case BLOCK -> Optional.of(living.get(Math.min(1, last)));
      case OFFLINE -> Optional.of(living.get(Math.min(2, last)));
      case PARTITION, HEAL, ADD, TRACE, QUIT -> Optional.empty();
    };
  }

  /** Nodes with a dashboard: one in each half if a partition is possible. */
  List<PeerNode> withDashboard() {
    return nodes.stream().filter(node -> node.dashboard().isPresent()).toList();
  }

  Path directory() {
    return directory;
  }

  /** Some of the nodes that lack peers or links. */
  String incomplete() throws InterruptedException {
    int others = nodes.size() - 1;
    int links = LinkConfig.DEFAULT.linksAmong(others);
    List<String> lacking = new ArrayList<>();
    for (PeerNode node : nodes) {
      NodeStatus status = status(node);
      if (status.peers().size() < others || status.reachable() < links) {
        lacking.add(
            "%s knows %d and is linked to %d"
                .formatted(node.name(), status.peers().size(), status.reachable()));
      }
    }
    return lacking.stream().limit(5).collect(Collectors.joining(", "))
        + (lacking.size() > 5 ? ", and " + (lacking.size() - 5) + " more" : "");
  }

  /** Waits until every node knows every other one and has its links; empty if it takes longer. */
  public Optional<DemoDiscovery> awaitDiscovery(Duration timeout) throws InterruptedException {
    return awaitDiscovery(timeout, StartProgress.silent());
  }

  Optional<DemoDiscovery> awaitDiscovery(Duration timeout, StartProgress progress)
      throws InterruptedException {
    return DemoDiscovery.await(
        nodes, LinkConfig.DEFAULT.linksAmong(nodes.size() - 1), startedNanos, timeout, progress);
  }

  public static NodeStatus status(PeerNode node) throws InterruptedException {
    try {
      return node.status().get();
    } catch (ExecutionException gone) {
      throw new IllegalStateException("node " + node.name() + " has stopped", gone);
    }
  }

  /** Number of connections by transport, as the nodes report them. */
  Map<String, Integer> transports() throws InterruptedException {
    Map<String, Integer> transports = new TreeMap<>();
    for (Numbered each : living()) {
      for (NodeStatus.PeerView peer : status(each.node()).peers()) {
        if (peer.reachable()) {
          transports.merge(peer.path().split(" ", 2)[0], 1, Integer::sum);
        }
      }
    }
    return transports;
  }

  /** Bytes of messages sent on all peer ports since the start. */
  public long sentBytes() {
    return nodes.stream().mapToLong(node -> node.traffic().sentBytes()).sum();
  }

  /** Stops every node and removes its data, unless it is to be kept. */
  @Override
  public void close() {
    closed = true;
    stopNodes();
  }

  /** A second caller waits for the first, because the process ends as soon as it returns. */
  private synchronized void stopNodes() {
    if (stopped) {
      return;
    }
    stopped = true;
    applications.close();
    List<Thread> stopping = new ArrayList<>(closing);
    for (Numbered each : living()) {
      stopping.add(Thread.ofVirtual().start(each.node()::close));
    }
    try {
      for (Thread thread : stopping) {
        thread.join();
      }
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
    if (!keep) {
      delete(directory);
    }
  }

  /** Removes a folder and its contents, if it exists. */
  public static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException leftOver) {
      throw new UncheckedIOException("cannot remove " + directory, leftOver);
    }
  }
}
