package dev.sorcha.peer.node.engine;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.loop.Mailbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.location.DatabaseLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's store with the limits of its settings, and passes the store's results to the core.
 */
public final class Storage {

  /** Creates the store. A test can supply one with small segments, or one without fsyncs. */
  @FunctionalInterface
  public interface Factory {
    TransactionStore open(
        Path dataDir,
        Path queueFile,
        StoreConfig config,
        Consumer<Input> sink,
        Consumer<List<Delivery>> committed)
        throws StoreException;
  }

  /**
   * An open store, and the databases that the start has found.
   *
   * @param queueFile the one in use
   * @param configured the one that the settings name
   * @param unused the others that hold transactions
   */
  public record Opened(TransactionStore store, Path queueFile, Path configured, List<Path> unused) {

    /** Describes the databases, without those that the operator has removed since the start. */
    public Facts.Databases facts() {
      return new Facts.Databases(
          queueFile.toString(),
          configured.toString(),
          unused.stream().filter(DatabaseLocation::holdsTransactions).map(Path::toString).toList());
    }
  }

  private static final Logger log = LoggerFactory.getLogger(Storage.class);

  private Storage() {}

  /**
   * Opens the database that {@link DatabaseLocation} chooses, and reports the stage "store".
   *
   * @param settings those in force
   * @param traced whether the node exports traces
   * @param committed receives committed deliveries on the store's thread
   */
  public static Opened open(
      StartContext context,
      NodeSettings settings,
      Factory factory,
      Path dataDir,
      boolean traced,
      Consumer<List<Delivery>> committed)
      throws StoreException {

    boolean awaitsCommits = traced || settings.gossip().validates();
    Consumer<Input> sink = result -> forward(result, context.mailbox(), awaitsCommits);
    StoreConfig config = Engine.storeConfig(settings);
    Path configured = settings.queueFile();
    DatabaseLocation location = DatabaseLocation.of(dataDir);
    Path queueFile = location.choose(configured);
    TransactionStore store = factory.open(dataDir, queueFile, config, sink, committed);
    var _ = context.parts().add(store).failure().thenAccept(context.stop()::failed);
    try {
      location.record(queueFile, configured);
    } catch (IOException unwritable) {
      log.warn("cannot record the place of the database in {}: {}", dataDir, unwritable.toString());
    }
    long lost = store.status().lostThrough();
    String contents =
        lost > 0
            ? "the database of earlier runs is missing; sequences continue after " + lost
            : "last sequence " + store.lastSequence();
    context.log().stage("store", lost > 0 ? "NEW" : "ok", queueFile + "  " + contents);
    return new Opened(store, queueFile, configured, location.unused(queueFile, configured));
  }

  /**
   * Only tracing, and a node that relays nothing unjudged, must learn at once that a relayed body
   * was saved. Otherwise the loop sleeps on.
   */
  private static void forward(Input result, Mailbox mailbox, boolean awaitsCommits) {
    if (!awaitsCommits
        && result instanceof Input.Committed(var answers)
        && answers.stream().allMatch(it -> it instanceof Input.Kept kept && !kept.flushed())) {
      mailbox.putQuietly(result);
    } else {
      mailbox.put(result);
    }
  }
}
