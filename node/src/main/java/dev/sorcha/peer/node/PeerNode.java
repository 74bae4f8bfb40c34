package dev.sorcha.peer.node;

import dev.sorcha.peer.api.Services;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.publishing.Uploads;
import dev.sorcha.peer.base.config.LiveConfiguration;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.MachineRules;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.Traffic;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.engine.Version;
import dev.sorcha.peer.node.logging.LibraryLogs;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A running node. One process can run several, as the demo and tests do. Its futures never complete
 * on a thread of the node, so their callbacks may block.
 *
 * <p>This type is internal. An application starts an {@link
 * dev.sorcha.peer.node.embed.EmbeddedNode}, and uses it through {@link Peer}.
 */
public final class PeerNode implements AutoCloseable {

  /** Version in the node's hello and in {@code status}. */
  public static final String VERSION = Version.CURRENT;

  private static final Executor CALLBACKS =
      task -> Thread.ofVirtual().name("sorcha-peer-callback").start(task);

  private final StartContext context;
  private final NodeParts parts;
  private final Services services;
  private final Optional<LocalListeners> listeners;
  private final DeliveryListeners deliveries;
  private final Uploads uploads;
  private volatile boolean closing;

  PeerNode(
      StartContext context,
      NodeParts parts,
      Services services,
      Optional<LocalListeners> listeners,
      DeliveryListeners deliveries) {
    this.context = context;
    this.parts = parts;
    this.services = services;
    this.listeners = listeners;
    this.deliveries = deliveries;
    BodyMemory memory = new BodyMemory(context.settings().gossip().maxTransactionBytes());
    this.uploads = new Uploads(services.submitter(), memory);
  }

  /**
   * Starts a node. Returns when it is ready.
   *
   * @throws StartException if the start fails, with the reason and the remedy; all started parts
   *     are closed
   */
  public static PeerNode start(NodeSettings settings, StartupLog log) throws StartException {
    return start(settings, log, Wire.PLAIN);
  }

  /**
   * Starts a node with a network layer below its dials.
   *
   * @throws StartException if the start fails, with the reason and the remedy
   */
  public static PeerNode start(NodeSettings settings, StartupLog log, Wire wire)
      throws StartException {
    LibraryLogs.silenceLibraries();
    return new Assembly(settings, log, Environment.ofProcess(wire)).start();
  }

  /** Returns the node's ID. */
  public PeerId id() {
    return parts.setup().identity().id();
  }

  /** Returns the display name. */
  public String name() {
    return context.settings().name();
  }

  /** Returns the address that the peer port is bound to. */
  public PeerAddress peerAddress() {
    return parts.network().address();
  }

  /** Returns the address of the local HTTP API. */
  public Optional<URI> api() {
    return listeners.map(LocalListeners::api);
  }

  /** Returns the port of the gRPC API. */
  public Optional<Integer> apiGrpcPort() {
    return listeners.map(LocalListeners::apiGrpcPort);
  }

  /** Returns the address of metrics and probes. */
  public Optional<URI> telemetry() {
    return listeners.map(LocalListeners::telemetry);
  }

  /** Returns the address of the dashboard. Signing in needs the token or a link. */
  public Optional<URI> dashboard() {
    return listeners.map(LocalListeners::dashboard);
  }

  /** Returns a link that signs one browser in to the dashboard, once, within ten minutes. */
  public Optional<URI> signInLink() {
    return listeners.map(open -> open.signInLink().get());
  }

  /** Returns the traffic of the peer port. */
  public Traffic traffic() {
    return parts.network().port().traffic();
  }

  /** Returns the number of connections to the peer port closed for abuse since the start. */
  public long abusiveConnections() {
    return parts.network().port().abusiveConnections();
  }

  /** Submits a transaction. The future completes when it is on disk or refused. */
  public CompletableFuture<Report> submit(Transaction transaction) {
    return offNodeThreads(
        services.submitter().submit(transaction, "").thenApply(Report.class::cast));
  }

  /** Returns the status of a transaction. */
  public CompletableFuture<Report.TransactionStatus> statusOf(TxId id) {
    return offNodeThreads(services.submitter().requestStatus(id));
  }

  /** Returns the node's current status. */
  public CompletableFuture<NodeStatus> status() {
    return offNodeThreads(services.admin().requestStatus());
  }

  /** Moves the completion, normal or not, to a virtual thread. An immediate refusal needs none. */
  private static <T> CompletableFuture<T> offNodeThreads(CompletableFuture<T> result) {
    return result.isDone() ? result : result.whenCompleteAsync((_, _) -> {}, CALLBACKS);
  }

  /**
   * Returns a stored transaction, with its own array. Blocks; must not be called on the loop's
   * thread.
   *
   * @throws StoreException if the transaction cannot be read
   */
  public Optional<Transaction> find(TxId id) throws StoreException {
    return parts.store().findOrAwaitRepair(id).map(Transaction::copy);
  }

  /**
   * Adds a listener for newly committed transactions. It runs on the store's thread and must return
   * quickly. Bodies up to 1 MiB are still in memory, so {@link #find} returns them at once. Earlier
   * transactions come from {@link Peer#deliveriesAfter(long)}.
   */
  public void onDelivered(Consumer<List<Delivery>> listener) {
    deliveries.add(listener);
  }

  /** Whether the node works: false if only a restart helps, as at {@code /livez}. */
  public boolean isAlive() {
    return MachineRules.loop(Duration.ofNanos(parts.loop().silentNanos())).isEmpty()
        && MachineRules.storage(parts.store().isAlive()).isEmpty();
  }

  /** Sets the configuration that {@link #reload} reads. */
  public void reloadsFrom(LiveConfiguration configuration) {
    parts.reloads().from(configuration);
  }

  /**
   * Reads the configuration again and applies what needs no restart. After a mistake nothing
   * changes.
   */
  public Reloaded reload() {
    return parts.reloads().reload();
  }

  /** Whether the node stopped to start again with another key: close it, then start it. */
  public boolean isRestarting() {
    return context.stop().isRestarting();
  }

  /** Waits until the node is closed, drained or failed. */
  public void awaitStop() throws InterruptedException {
    context.stop().await();
  }

  /** Returns the transactions that a drain left; empty if the node was not drained. */
  public Optional<Report.Waiting> leftByDrain() {
    return context.stop().left();
  }

  /** Returns the defect that ended the node, if there was one. */
  public Optional<Throwable> failure() {
    return context.stop().failure();
  }

  /**
   * Refuses new submissions, says goodbye to peers, finishes commits, and ends within ten seconds
   * (guarantee D9). If a listener of {@link #onDelivered} calls this, it returns at once, and the
   * node ends after the listener returns.
   */
  @Override
  public void close() {
    if (deliveries.isNotifying()) {
      Thread.ofVirtual().name("close " + name()).start(this::end);
    } else {
      end();
    }
  }

  Services services() {
    return services;
  }

  Uploads uploads() {
    return uploads;
  }

  boolean isClosing() {
    return closing;
  }

  private void end() {
    closing = true;
    context.parts().close();
    context.stop().stopped();
  }
}
