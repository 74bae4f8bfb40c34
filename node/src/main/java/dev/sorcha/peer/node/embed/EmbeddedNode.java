package dev.sorcha.peer.node.embed;

import dev.sorcha.peer.base.config.ConfigException;
import dev.sorcha.peer.base.config.ConfigOptions;
import dev.sorcha.peer.base.config.Configuration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.node.local.LocalPeers;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node inside an application, with the data folder and the guarantees of the program {@code
 * sorcha-peer}. Any thread may use it.
 *
 * <pre>{@code
 * try (EmbeddedNode node =
 *         EmbeddedNode.builder(Path.of("peer-data")).bootstrap("peer.example.org:5001").start();
 *     Peer peer = node.connect()) {
 *   peer.topic("orders").publish("order 1").toCompletableFuture().join();
 * }
 * }</pre>
 */
public final class EmbeddedNode implements AutoCloseable {

  private final PeerNode node;
  private final LocalPeers peers;

  private EmbeddedNode(PeerNode node) {
    this.node = node;
    this.peers = new LocalPeers(() -> node);
    Thread.ofVirtual().name("connections " + node.name()).start(this::closeConnectionsAfterStop);
  }

  /** A node that is drained or fails never comes back, so its consumers must not wait for it. */
  private void closeConnectionsAfterStop() {
    try {
      node.awaitStop();
      peers.close();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns a builder.
   *
   * @param dataFolder of this node only; made at the first start
   */
  public static Builder builder(Path dataFolder) {
    return new Builder(dataFolder);
  }

  /** Returns the ID, 64 hex digits: the hash of the node's key. */
  public String id() {
    return node.id().hex();
  }

  /** Returns the address of the peer port, which others take for {@link Builder#bootstrap}. */
  public String address() {
    return node.peerAddress().toString();
  }

  /** Returns the address of the HTTP API; empty without {@link Builder#localApi}. */
  public Optional<URI> api() {
    return node.api();
  }

  /**
   * Returns a connection with all features of the node, and with the same interface as the client
   * of a remote one. It needs no {@link Builder#localApi}, and is closed when the node stops.
   *
   * @throws IllegalStateException if the node is closed
   */
  public Peer connect() {
    return peers.connect();
  }

  /** Whether the node works; if not, only a restart helps. */
  public boolean isAlive() {
    return node.isAlive();
  }

  /** Waits until the node is closed, drained or failed. */
  public void awaitStop() throws InterruptedException {
    node.awaitStop();
  }

  /**
   * Closes the {@linkplain #connect connections}. Then it says goodbye to peers, finishes what was
   * accepted, and ends within ten seconds.
   */
  @Override
  public void close() {
    peers.close();
    node.close();
  }

  /** Collects what differs from the defaults. */
  public static final class Builder {

    private final ConfigOptions options = new ConfigOptions();
    private final Map<String, String> keys = new HashMap<>();
    private final List<String> bootstrap = new ArrayList<>();
    private Optional<Path> file = Optional.empty();
    private boolean localApi;

    private Builder(Path dataFolder) {
      options.dataDir("dataFolder", dataFolder);
    }

    /** Sets the name that operators see, 1 to 64 characters; by default that of the machine. */
    public Builder name(String text) {
      options.name("name", text);
      return this;
    }

    /**
     * Sets the address and port for peers. The default is port 5001, on all addresses if the node
     * is a member, has a trust setting or has a bootstrap node on another machine. Any other node
     * listens only on loopback.
     *
     * @param host IP address
     * @param port 0 for any free port
     */
    public Builder listen(String host, int port) {
      options.listenAddress("listen", host);
      options.port("listen", port);
      return this;
    }

    /** Adds a first contact: {@code host:port} or {@code ID@host:port}. */
    public Builder bootstrap(String node) {
      bootstrap.add(node);
      return this;
    }

    /**
     * Serves the HTTP and gRPC APIs, the dashboard and metrics, too. Their ports are 5002 to 5004,
     * unless the configuration has others.
     */
    public Builder localApi() {
      localApi = true;
      return this;
    }

    /** Reads a configuration file of the program, YAML or JSON. The builder overrides it. */
    public Builder configuration(Path yamlOrJson) {
      file = Optional.of(yamlOrJson);
      return this;
    }

    /**
     * Sets a key of {@code docs/reference/configuration.md}.
     *
     * @param key such as {@code TransactionDistribution.TransactionCacheTTL}
     * @param value as in a file; entries of a list separated by commas
     */
    public Builder set(String key, String value) {
      keys.put(Configuration.variableOf(key), value);
      return this;
    }

    /**
     * Starts the node. Returns when it is ready. It asks no server on the Internet for its own
     * address, unless the configuration names one.
     *
     * @throws IllegalArgumentException if a setting is wrong, with all mistakes
     * @throws StartException if the node cannot start, with the reason and the remedy
     */
    public EmbeddedNode start() throws StartException {
      if (!bootstrap.isEmpty()) {
        options.bootstrap("bootstrap", bootstrap);
      }
      try {
        Configuration configuration =
            file.isPresent()
                ? Configuration.of(file.get(), keys, options)
                : Configuration.of(keys, options);
        NodeSettings settings =
            configuration
                .withoutDefaultServers()
                .with(changes -> changes.localListeners = localApi);
        return new EmbeddedNode(PeerNode.start(settings, StartupLog.SILENT));
      } catch (ConfigException wrong) {
        throw new IllegalArgumentException(wrong.getMessage(), wrong);
      }
    }
  }
}
