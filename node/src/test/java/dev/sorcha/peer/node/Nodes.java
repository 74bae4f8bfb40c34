package dev.sorcha.peer.node;

import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.GapException;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Blamed;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Real nodes on loopback with free ports and folders below one temporary folder. */
public final class Nodes implements AutoCloseable {

  static final Duration SOON = Duration.ofSeconds(60);

  private final Path root;
  private final List<PeerNode> running = new CopyOnWriteArrayList<>();
  private final List<PeerNode> gullible = new ArrayList<>();

  Nodes(Path root) {
    this.root = root;
  }

  /** Settings of a node with these bootstrap nodes and without a local API. */
  NodeSettings settings(String name, PeerNode... bootstrap) {
    return NodeSettings.defaults(name, root.resolve(name))
        .with(changes -> {
          changes.listenHost = "127.0.0.1";
          changes.anyPorts();
          changes.localListeners = false;
          changes.bootstrap =
              Arrays.stream(bootstrap)
                  .map(node -> new BootstrapNode(node.peerAddress(), Optional.empty()))
                  .toList();
        });
  }

  PeerNode start(String name, PeerNode... bootstrap) throws StartException {
    return start(settings(name, bootstrap));
  }

  PeerNode start(NodeSettings settings) throws StartException {
    PeerNode node = PeerNode.start(settings, StartupLog.SILENT);
    running.add(node);
    return node;
  }

  /** Starts a node that can dial only this test's nodes, whatever addresses its folder names. */
  PeerNode startConfined(NodeSettings settings) throws StartException {
    Wire wire = pipeline -> pipeline.addLast(new OwnPortsOnly());
    PeerNode node = PeerNode.start(settings, StartupLog.SILENT, wire);
    running.add(node);
    return node;
  }

  /** Starts a confined node whose wall clock begins at this time. */
  PeerNode startConfinedAt(Instant time, NodeSettings settings) throws StartException {
    Clock wall = Clock.offset(Clock.systemUTC(), Duration.between(Instant.now(), time));
    var environment =
        new Environment(
            TransactionStore::open,
            pipeline -> pipeline.addLast(new OwnPortsOnly()),
            Map.of(),
            UnaryOperator.identity(),
            new NodeClock(wall, System::nanoTime));
    PeerNode node = new Assembly(settings, StartupLog.SILENT, environment).start();
    running.add(node);
    return node;
  }

  private final class OwnPortsOnly extends ChannelOutboundHandlerAdapter {
    @Override
    public void connect(
        ChannelHandlerContext context,
        SocketAddress remote,
        SocketAddress local,
        ChannelPromise promise) {
      int port = ((InetSocketAddress) remote).getPort();
      if (running.stream().anyMatch(node -> node.peerAddress().port() == port)) {
        var _ = context.connect(remote, local, promise);
      } else {
        var _ = promise.setFailure(new ConnectException("not a node of this test: " + remote));
      }
    }
  }

  /**
   * Starts a node that lacks a check of what its peers say. It may pass on what attackers say, so
   * other nodes may blame it.
   *
   * @param inputFilter changes the inputs from its peers
   */
  PeerNode startGullible(NodeSettings settings, UnaryOperator<CoreInbox> inputFilter)
      throws StartException {
    PeerNode node = Assemblies.withInputFilter(settings, inputFilter).start();
    running.add(node);
    gullible.add(node);
    return node;
  }

  static NodeStatus status(PeerNode node) {
    try {
      return node.status().get(SOON.toSeconds(), TimeUnit.SECONDS);
    } catch (Exception stopped) {
      throw new AssertionError("node " + node.name() + " does not answer", stopped);
    }
  }

  /** Waits until each node reaches this number of peers. */
  static void awaitReachable(int peers, PeerNode... nodes) {
    for (PeerNode node : nodes) {
      await().atMost(SOON).until(() -> status(node).reachable() >= peers);
    }
  }

  static Report submit(PeerNode node, Transaction transaction) {
    try {
      return node.submit(transaction).get(SOON.toSeconds(), TimeUnit.SECONDS);
    } catch (Exception stopped) {
      throw new AssertionError("node " + node.name() + " does not answer", stopped);
    }
  }

  static Optional<Transaction> find(PeerNode node, TxId id) {
    try {
      return node.find(id);
    } catch (StoreException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  /** The answer of a node's API to a GET below {@code /api/v1/}. */
  public String read(PeerNode node, String path) throws IOException, InterruptedException {
    ApiClient client = ApiClient.ofNode(node.api().orElseThrow(), root.resolve(node.name()));
    return client.get("/" + path).body();
  }

  /** Waits until each node has exactly these bytes. */
  static void awaitHeld(Transaction transaction, PeerNode... nodes) {
    for (PeerNode node : nodes) {
      await()
          .alias(node.name() + " holds " + transaction)
          .atMost(SOON)
          .until(() ->
              find(node, transaction.id())
                  .map(found -> Arrays.equals(found.bytes(), transaction.bytes()))
                  .orElse(false));
    }
  }

  /** Returns a transaction of random bytes. */
  public static Transaction transaction(int sizeBytes, long seed) {
    byte[] bytes = new byte[sizeBytes];
    new Random(seed).nextBytes(bytes);
    return Transaction.of(bytes);
  }

  /** Stops all nodes. */
  @Override
  public void close() {
    running.forEach(PeerNode::close);
    gullible.forEach(node -> Blamed.forgive(node.id()));
  }

  /**
   * Reads the log as the APIs do, and waits for the first delivery until the timeout. A reader at 0
   * passes pruned transactions.
   */
  public static List<Delivery> deliveriesAfter(
      PeerNode node, long cursor, int max, Duration timeout)
      throws GapException, StoreException, InterruptedException {
    DeliveryReader reader = NodeServices.of(node).reader();
    long acceptedGap = cursor == 0 ? reader.firstSequence() - 1 : 0;
    return reader.readAfter(cursor, acceptedGap, 0, max, timeout).rows();
  }

  /** Returns the gap that a reader at the cursor gets with the delivery of the next sequence. */
  public static Optional<Gap> gapBetween(PeerNode node, long cursor, long nextSequence) {
    return NodeServices.of(node).reader().gaps().notice(cursor, nextSequence);
  }
}
