package dev.sorcha.peer.node.embed;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import dev.sorcha.peer.node.api.Services;
import dev.sorcha.peer.node.api.service.reading.DeliveryReader;
import dev.sorcha.peer.node.config.AddressSettings;
import dev.sorcha.peer.node.config.ConfigException;
import dev.sorcha.peer.node.config.ConfigOptions;
import dev.sorcha.peer.node.config.Configuration;
import dev.sorcha.peer.node.config.NodeSettings;
import dev.sorcha.peer.node.local.LocalPeers;
import dev.sorcha.peer.node.store.StoreException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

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
  private final Services services;
  private final LocalPeers peers;
  private final DeliveryAdapter deliveries;
  private volatile boolean closed;

  private EmbeddedNode(PeerNode node) {
    this.node = node;
    this.services = NodeServices.of(node);
    this.peers = new LocalPeers(() -> node);
    this.deliveries = new DeliveryAdapter(services, NodeServices.uploads(node));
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

  /**
   * Submits a transaction, without retries. Callbacks never run on a thread of the node.
   *
   * @param transaction any bytes; the caller may change the array afterwards
   * @return completes when the node has the transaction on its disk; fails with a {@link
   *     NodeException}, which is {@link NodeException.QueueFull} if the node is overloaded
   */
  public CompletionStage<Receipt> submit(byte[] transaction) {
    if (transaction.length == 0) {
      return CompletableFuture.failedFuture(new NodeException.Empty("the transaction is empty"));
    }
    return node.submit(Transaction.of(transaction.clone()))
        .handle((report, failure) -> {
          if (report instanceof Report.Accepted it) {
            return new Receipt(it.id().hex(), it.sequence(), it.already());
          }
          throw report instanceof Report.Refused refused ? exception(refused) : exception(failure);
        });
  }

  /** Explains why a submission got no response from the core. */
  private NodeException exception(Throwable failure) {
    if (closed || node.failure().isPresent()) {
      return new NodeException.ShuttingDown("the node has stopped");
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof StoreException || cause instanceof IOException) {
        return new NodeException.StorageError(String.valueOf(cause.getMessage()));
      }
    }
    return new NodeException.QueueFull("the node is overloaded");
  }

  private static NodeException exception(Report.Refused refused) {
    String detail = refused.detail();
    return switch (refused.code()) {
      case TOO_LARGE -> new NodeException.TooLarge(detail);
      case EMPTY -> new NodeException.Empty(detail);
      case QUEUE_FULL -> new NodeException.QueueFull(detail);
      case READ_ONLY -> new NodeException.ReadOnly(detail);
      case DISK_LOW -> new NodeException.DiskLow(detail);
      case STORAGE_ERROR -> new NodeException.StorageError(detail);
      case SHUTTING_DOWN -> new NodeException.ShuttingDown(detail);
    };
  }

  /**
   * Returns the bytes of a transaction; empty if this node does not have it. Reads the disk, and
   * asks linked peers for bytes that this node has pruned.
   *
   * @param hash 64 hex digits
   * @deprecated Use {@link #connect} and {@link Peer#find}.
   */
  @Deprecated(since = "0.3.0")
  public Optional<byte[]> find(String hash) {
    TxId id = TxId.parse(hash);
    DeliveryReader reader = services.reader();
    return EmbeddedErrors.call(() ->
        reader
            .findStored(id)
            .or(() -> reader.isKnown(id) ? reader.recover(id) : Optional.empty())
            .map(body -> body.bytes().clone()));
  }

  /**
   * Returns all transactions after a cursor, own ones included, in this node's order, and then each
   * further one as it comes. An application that saves the {@link Delivery#sequence} of the last
   * handled delivery misses nothing across restarts. The publisher completes when the node closes.
   *
   * <p>Transactions are kept for {@code TransactionDistribution.TransactionCacheTTL}, by default an
   * hour. A reader that was away for longer gets {@link NodeException.CursorTooOld}.
   *
   * @param cursor last sequence that the application has handled; 0 for the beginning
   * @deprecated Use {@link #connect} and {@link Peer#deliveriesAfter(long)}, or {@link
   *     Peer#subscriber} to let the node keep the cursor.
   */
  @Deprecated(since = "0.3.0")
  public Flow.Publisher<Delivery> deliveriesAfter(long cursor) {
    return deliveries.after(cursor);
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
    closed = true;
    deliveries.close();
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
      keys.put("PeerService__" + key.replace(".", "__"), value);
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
        return new EmbeddedNode(PeerNode.start(settings(configuration), StartupLog.SILENT));
      } catch (ConfigException wrong) {
        throw new IllegalArgumentException(wrong.getMessage(), wrong);
      }
    }

    private NodeSettings settings(Configuration configuration) {
      AddressSettings asked = configuration.settings().address();
      AddressSettings named =
          new AddressSettings(
              isNamed(configuration, "StunServers") ? asked.stunServers() : List.of(),
              isNamed(configuration, "HttpLookupServices") ? asked.httpServices() : List.of(),
              asked.portMapping(),
              asked.preferIpv6(),
              asked.frontEnds());
      return configuration
          .settings()
          .with(changes -> {
            changes.address = named;
            changes.localListeners = localApi;
          });
    }

    private static boolean isNamed(Configuration configuration, String key) {
      return configuration
          .origin("NetworkAddress." + key)
          .filter(setting -> !setting.origin().equals("default"))
          .isPresent();
    }
  }
}
