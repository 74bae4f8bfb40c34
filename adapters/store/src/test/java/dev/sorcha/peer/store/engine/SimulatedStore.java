package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.worker.WorkerRunner;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.sql.Database;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Opens the real store on real files, with the clocks, threads and disk of a simulation. */
public final class SimulatedStore {
  /** Bytes of the head that precedes each body in a segment. */
  public static final int HEAD_BYTES = LogRecord.HEAD;

  private SimulatedStore() {}

  /** The simulated machine below a store. */
  public interface Hardware {
    long nanos();

    Instant wallTime();

    /** Takes the place of the fsync of a segment. */
    void force(FileChannel segment) throws IOException;

    long usableBytes();

    /** Runs a task later. Tasks keep their order. */
    void later(Runnable task);
  }

  /** Like {@link TransactionStore#open}, with the database in the data folder. */
  public static TransactionStore open(
      Path dataDir,
      StoreConfig config,
      Consumer<Input> sink,
      Consumer<List<Delivery>> committed,
      Hardware hardware,
      WorkerRunner writer)
      throws StoreException {
    Path queueFile = dataDir.resolve(TransactionStore.QUEUE_FILE);
    var machine =
        new StoreEnvironment(
            Database.ofQueue(queueFile),
            hardware::force,
            hardware::nanos,
            hardware::wallTime,
            _ -> hardware.usableBytes(),
            _ -> new StoreThreads(writer, new Reads(hardware), hardware::later, hardware::later));
    return new TransactionStore(dataDir, queueFile, config, sink, committed, machine);
  }

  /** The log of a store, for a simulation that runs the store's work in its own thread. */
  public static TransactionLog logOf(TransactionStore store) {
    return store.log();
  }

  /** Runs a read at once if its caller blocks, and otherwise later. It starts no thread. */
  private static final class Reads extends ThreadPoolExecutor {
    private final Hardware hardware;

    Reads(Hardware hardware) {
      super(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1));
      this.hardware = hardware;
    }

    @Override
    public void execute(Runnable read) {
      hardware.later(read);
    }

    @Override
    public <T> Future<T> submit(Callable<T> read) {
      FutureTask<T> task = new FutureTask<>(read);
      task.run();
      return task;
    }
  }
}
