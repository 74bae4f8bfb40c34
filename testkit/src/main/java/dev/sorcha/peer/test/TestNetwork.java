package dev.sorcha.peer.test;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.faults.FaultInjector;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A network of real nodes in the JVM of a test: with keys, TLS, sockets on loopback and data
 * folders.
 *
 * <pre>{@code
 * @RegisterExtension static final TestNetwork network = TestNetwork.of(5);
 *
 * @Test
 * void orderArrivesAfterAnOutage() {
 *   network.partition(0, 1);
 *   String order = network.node(0).submit(bytes);
 *   network.heal();
 *   network.awaitEverywhere(order);
 * }
 * }</pre>
 *
 * <p>A static field serves all tests of a class and its nested classes, and is healed after each.
 * Any other field is a network for each test. After a failed test the network prints which node
 * lacks which transaction.
 */
public final class TestNetwork
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        AutoCloseable {

  /** Every node is linked to every other one up to this size. */
  private static final int MAX_NODES = 50;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Submissions that a report can mention. */
  private static final int MAX_REMEMBERED = 10_000;

  private static final int POLL_MILLIS = 2;

  private static final String LOOPBACK = "127.0.0.1";

  private static final List<String> TREES =
      List.of(
          "alder", "birch", "cedar", "dogwood", "elm", "fir", "ginkgo", "hazel", "ivy", "juniper");

  private final int size;
  private final List<TestNode> nodes = new CopyOnWriteArrayList<>();
  private final Ports claimed = new Ports();
  private final List<Integer> ports = new ArrayList<>();

  /** The ports of the HTTP API, the gRPC API and telemetry of each node, kept over restarts. */
  private final Map<Integer, List<Integer>> localPorts = new ConcurrentHashMap<>();

  private volatile FaultInjector faults = FaultInjector.immediate();
  private final Map<TxId, TestNode> submissions = new LinkedHashMap<>();
  private final Map<Integer, Thread> dying = new ConcurrentHashMap<>();
  private final NodeKeys keys = new NodeKeys();
  private BiConsumer<Integer, NodeSettings.Changes> settings = (number, changes) -> {};
  private Optional<Path> folder = Optional.empty();

  /** The number of running test classes that share the network: one and those nested in it. */
  private final AtomicInteger classes = new AtomicInteger();

  private TestNetwork(int size) {
    this.size = size;
  }

  /**
   * Returns a network, which starts with the test.
   *
   * @param nodes 1 to 50
   */
  public static TestNetwork of(int nodes) {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new IllegalArgumentException("nodes: " + nodes + " (expected: 1 to " + MAX_NODES + ")");
    }
    return new TestNetwork(nodes);
  }

  /** Serves the HTTP and gRPC APIs on each node, on free ports that a restart keeps. */
  public TestNetwork withApi() {
    return with((number, changes) -> changes.localListeners = true);
  }

  /**
   * Sets a key of {@code docs/reference/configuration.md} for every node that starts afterwards.
   *
   * @param key such as {@code Topics.Values}
   * @param value as in a file; entries of a list separated by commas
   * @throws IllegalArgumentException if the key or the value is wrong, or if the network chooses it
   *     itself, like the names, folders and ports
   */
  public TestNetwork set(String key, String value) {
    keys.set(key, value);
    return this;
  }

  /**
   * Changes the internal settings of the nodes.
   *
   * @param change gets the number of each node, from 0, and its settings
   */
  TestNetwork with(BiConsumer<Integer, NodeSettings.Changes> change) {
    settings = settings.andThen(change);
    return this;
  }

  /** Starts the nodes and waits until all are linked. JUnit does this by itself. */
  public TestNetwork start() {
    // A build that repeats a failed test starts the network of a static field again.
    faults = FaultInjector.immediate();
    forgetSubmissions();
    try {
      folder = Optional.of(Files.createTempDirectory("sorcha-peer-test-"));
      reservePorts(size);
      // Together, because a start mostly waits for the disk. Virtual threads can deadlock here:
      // those that load classes pin all carriers, and wait for one that searches the same jar.
      try (ExecutorService starts = Executors.newCachedThreadPool()) {
        List<Future<PeerNode>> started = new ArrayList<>();
        for (int number = 0; number < size; number++) {
          int each = number;
          started.add(starts.submit(() -> run(each, List.copyOf(ports.subList(0, each)))));
        }
        for (int number = 0; number < size; number++) {
          nodes.add(new TestNode(this, number, folderOf(number), started.get(number).get()));
        }
      }
      awaitLinked();
      return this;
    } catch (IOException | ExecutionException | RuntimeException | Error failure) {
      close();
      throw new IllegalStateException("the test network did not start", failure);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      close();
      throw new IllegalStateException("interrupted", stopped);
    }
  }

  /** Finds ports before the start, so that the nodes can know each other. */
  private void reservePorts(int count) {
    for (int i = 0; i < count; i++) {
      int port = claimed.claim();
      faults.register(ports.size(), port);
      ports.add(port);
    }
  }

  private List<Integer> localPortsOf(int number) {
    return localPorts.computeIfAbsent(
        number, _ -> List.of(claimed.claim(), claimed.claim(), claimed.claim()));
  }

  private List<Integer> others(int number) {
    return IntStream.range(0, ports.size())
        .filter(other -> other != number)
        .mapToObj(ports::get)
        .toList();
  }

  private Path folderOf(int number) {
    return folder.orElseThrow().resolve(nameOf(number));
  }

  private static String nameOf(int number) {
    return TREES.get(number % TREES.size()) + (number < TREES.size() ? "" : number / TREES.size());
  }

  /**
   * @param known ports of its bootstrap nodes
   */
  private PeerNode run(int number, List<Integer> known) throws StartException {
    NodeSettings chosen =
        keys.settingsOf(nameOf(number), folderOf(number))
            .with(changes -> {
              changes.listenHost = LOOPBACK;
              changes.anyPorts();
              changes.port = ports.get(number);
              changes.localListeners = false;
              changes.sharesThreads = true;
              changes.bootstrap =
                  known.stream()
                      .map(port -> new PeerAddress(LOOPBACK, port))
                      .map(address -> new BootstrapNode(address, Optional.empty()))
                      .toList();
              settings.accept(number, changes);
              if (changes.localListeners) {
                List<Integer> kept = localPortsOf(number);
                changes.apiPort = changes.apiPort == 0 ? kept.get(0) : changes.apiPort;
                changes.apiGrpcPort = changes.apiGrpcPort == 0 ? kept.get(1) : changes.apiGrpcPort;
                changes.telemetryPort =
                    changes.telemetryPort == 0 ? kept.get(2) : changes.telemetryPort;
              }
            });
    PeerNode started = PeerNode.start(chosen, StartupLog.SILENT, faults.wireOf(number));
    faults.started(number);
    return started;
  }

  /** Starts a further node, which gets the next number. Returns before it is linked. */
  public TestNode join() {
    int number = ports.size();
    try {
      reservePorts(1);
      TestNode node = new TestNode(this, number, folderOf(number), run(number, others(number)));
      nodes.add(node);
      return node;
    } catch (StartException failure) {
      throw new IllegalStateException("the node did not start", failure);
    }
  }

  /** Returns a node by its number, from 0. */
  public TestNode node(int number) {
    return nodes.get(number);
  }

  /** Returns all nodes, also killed ones. */
  public List<TestNode> nodes() {
    return List.copyOf(nodes);
  }

  /**
   * Separates these nodes from all others. They still reach each other. Nothing is lost on the
   * connections between the parts: bytes wait until {@link #heal}, or until a node gives up.
   */
  public void partition(int... numbers) {
    faults.partition(Arrays.stream(numbers).boxed().collect(Collectors.toSet()));
  }

  /**
   * Separates these nodes from all others, as {@link #partition} does, and ends the connections
   * between the parts.
   */
  public void cut(int... numbers) {
    partition(numbers);
    faults.cutSeparated();
  }

  /** Delays all bytes between nodes by this time in each direction. */
  public void delay(Duration oneWay) {
    faults.delay(oneWay);
  }

  /** Breaks all connections of a node without a goodbye, and stops it. */
  public void kill(int number) {
    if (!faults.isDead(number)) {
      faults.kill(number);
      dying.put(number, Thread.ofPlatform().daemon().start(node(number).peer()::close));
    }
  }

  /** Starts a node again, with its data folder and ports. A living one is stopped before. */
  public void restart(int number) {
    TestNode node = node(number);
    try {
      // It stays on this list if the start fails, so that the next test does not wait for it.
      dying
          .computeIfAbsent(number, _ -> Thread.ofPlatform().daemon().start(node.peer()::close))
          .join();
      node.restarted(run(number, others(number)));
      dying.remove(number);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", stopped);
    } catch (StartException failure) {
      throw new IllegalStateException(node + " did not start again", failure);
    }
  }

  /** Ends all partitions and delays. Killed nodes stay away until {@link #restart}. */
  public void heal() {
    faults.heal();
  }

  /** Waits until every living node has this transaction, for a minute at most. */
  public void awaitEverywhere(String hash) {
    await(hash, () -> living().toList());
  }

  /**
   * Waits until every living node has stored this message, for a minute at most. Subscribers get it
   * a moment later, or after earlier messages: {@link TestNode#awaitMessages} waits for that.
   */
  public void awaitEverywhere(PublishReceipt message) {
    awaitEverywhere(message.envelope());
  }

  /** Waits until these nodes have this transaction, for a minute at most. */
  public void awaitAt(String hash, int... numbers) {
    List<TestNode> wanted = Arrays.stream(numbers).mapToObj(this::node).toList();
    await(hash, () -> wanted);
  }

  /** Waits until these nodes have stored this message, for a minute at most. */
  public void awaitAt(PublishReceipt message, int... numbers) {
    awaitAt(message.envelope(), numbers);
  }

  private void await(String hash, Supplier<List<TestNode>> wanted) {
    TxId id = TxId.parse(hash);
    await(
        () -> wanted.get().stream().allMatch(node -> node.find(id).isPresent()),
        () -> hash + " did not reach all of " + wanted.get() + ". " + report());
  }

  /** Waits until every living node is linked to every other one, for a minute at most. */
  public void awaitLinked() {
    await(
        () -> living().allMatch(node -> reachable(node) >= living().count() - 1),
        () -> "not all nodes are linked: " + report());
  }

  /** Waits until this is true, for a minute at most. A failure tells what {@link #report} does. */
  public void await(BooleanSupplier condition) {
    await(condition, () -> "still not true after " + TIMEOUT + ". " + report());
  }

  void await(BooleanSupplier condition, Supplier<String> failure) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError(failure.get());
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted: " + failure.get(), stopped);
      }
    }
  }

  private Stream<TestNode> living() {
    return nodes.stream().filter(node -> !faults.isDead(node.number()));
  }

  private static int reachable(TestNode node) {
    return status(node).map(NodeStatus::reachable).orElse(0);
  }

  private static Optional<NodeStatus> status(TestNode node) {
    try {
      return Optional.of(node.peer().status().get(5, TimeUnit.SECONDS));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | TimeoutException silent) {
      return Optional.empty();
    }
  }

  void submitted(TxId id, TestNode by) {
    synchronized (submissions) {
      if (submissions.size() < MAX_REMEMBERED) {
        submissions.putIfAbsent(id, by);
      }
    }
  }

  /** Returns which nodes lack which transactions, and how the nodes are linked. */
  public String report() {
    return new Diagnosis(nodes, faults, submissions).toString();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (classes.getAndIncrement() == 0) {
      start();
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (classes.get() == 0) {
      start();
    }
    Set.copyOf(dying.keySet()).forEach(this::restart);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      System.err.println(context.getDisplayName() + " failed. " + report());
    }
    if (classes.get() == 0) {
      close();
      return;
    }
    heal();
    Set.copyOf(dying.keySet()).forEach(this::restart);
    forgetSubmissions();
  }

  private void forgetSubmissions() {
    synchronized (submissions) {
      submissions.clear();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (classes.updateAndGet(count -> Math.max(0, count - 1)) == 0) {
      close();
    }
  }

  /** Stops all nodes and deletes their data. */
  @Override
  public void close() {
    nodes.forEach(TestNode::closeConnections);
    List<Thread> closing = new ArrayList<>(dying.values());
    living().forEach(node -> closing.add(Thread.ofPlatform().daemon().start(node.peer()::close)));
    try {
      for (Thread each : closing) {
        each.join();
      }
      nodes.clear();
      ports.clear();
      localPorts.clear();
      claimed.release();
      dying.clear();
      if (folder.isPresent()) {
        delete(folder.get());
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static void delete(Path folder) {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException leftOver) {
      throw new UncheckedIOException("cannot delete " + folder, leftOver);
    }
  }
}
