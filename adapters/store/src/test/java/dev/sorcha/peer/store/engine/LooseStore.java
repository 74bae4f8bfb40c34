package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.sql.Database;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * A store whose commits do not wait for the disk: the control of the power-cut test. No setting
 * enables it.
 */
public final class LooseStore {

  private LooseStore() {}

  /** Like {@link TransactionStore#open}, but the log is never flushed. */
  public static TransactionStore open(
      Path dataDir,
      Path queueFile,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed)
      throws StoreException {

    var loose = TestEnvironments.with(Database.ofQueue(queueFile), _ -> {}, System::nanoTime);
    return new TransactionStore(dataDir, queueFile, config, sink, committed, loose);
  }
}
