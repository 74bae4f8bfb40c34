package dev.sorcha.peer.node;

import dev.sorcha.peer.api.service.validation.Validation;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.wiring.PeerTransport;
import dev.sorcha.peer.node.engine.Engine;
import dev.sorcha.peer.node.history.LeafService;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** A node's {@link Engine}, without listeners, TLS or threads. */
public final class SteppedNode {
  private final Engine engine;
  private final PeerCore core;

  /** What a simulation supplies in place of the machine and the network. */
  public record Surroundings(
      NodeClock clock,
      WorkerRunner loop,
      Executor background,
      RandomGenerator random,
      PeerTransport transport,
      InputObserver observer,
      Consumer<Throwable> crashed) {}

  /**
   * Loads the stored state and starts the core.
   *
   * @param scaled scales down the limits of the core that have no setting
   */
  public SteppedNode(
      PeerId id,
      NodeSettings settings,
      UnaryOperator<NodeConfig> scaled,
      TransactionStore store,
      Mailbox mailbox,
      Surroundings around)
      throws StoreException {
    Journal journal = new Journal(Optional.empty(), around.clock());
    var host = new Engine.Host(around.clock(), around.loop(), around.background(), around.random());
    this.engine = new Engine(settings, settings.dataDir(), store, mailbox, host);
    engine.load(settings.bootstrap());
    this.core =
        engine.newCore(
            scaled.apply(engine.coreConfig(id, settings.port(), settings.roles())),
            /* network= */ "",
            new KnownSignatures());
    engine
        .loop(
            core,
            around.transport(),
            source ->
                mailbox.put(new Input.LookedUp(new AddressFindings(source, List.of(), List.of()))),
            around.observer(),
            journal,
            around.crashed())
        .start();
  }

  public void saveProgress() {
    engine.saveProgress();
  }

  public Optional<Validation> validation() {
    return engine.validation();
  }

  public LeafService leaves() {
    return engine.leaves();
  }

  /** Throws if an invariant of the core is broken. */
  public void checkInvariants() {
    core.checkInvariants();
  }

  /** The limits that a node with these settings gives its store. */
  public static StoreConfig storeConfig(NodeSettings settings) {
    return Engine.storeConfig(settings);
  }

  /** Stores transactions from a file, as the node does for its API. */
  public CompletableFuture<Report.Imported> importBatch(
      List<Transaction> transactions, PeerId from, Optional<Instant> oldAt) {
    return engine.importBatch(transactions, from, oldAt);
  }
}
