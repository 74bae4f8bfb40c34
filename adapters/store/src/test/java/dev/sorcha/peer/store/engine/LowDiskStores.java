package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Opens real stores on a disk that reports too little free space. */
public final class LowDiskStores {

  private static final long FREE_BYTES = 17_000_000;

  private LowDiskStores() {}

  public static TransactionStore open(
      Path dataDir,
      Path queueFile,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed)
      throws StoreException {
    StoreEnvironment real = StoreEnvironment.real(queueFile);
    StoreEnvironment low =
        new StoreEnvironment(
            real.source(),
            real.disk(),
            real.nanos(),
            real.wallClock(),
            _ -> FREE_BYTES,
            real.threads());
    return new TransactionStore(dataDir, queueFile, config, sink, committed, low);
  }
}
