package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.sql.ConnectionSource;
import dev.sorcha.peer.store.sql.Database;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The machine below a store. Tests replace parts of it to simulate time and failures.
 *
 * @param source opens connections to the queue file
 * @param disk flushes the log
 * @param nanos a monotonic clock
 * @param volume measures the free disk space
 */
record StoreEnvironment(
    ConnectionSource source,
    Segment.Disk disk,
    LongSupplier nanos,
    InstantSource wallClock,
    DiskSpaceMonitor.Volume volume,
    Function<StoreConfig, StoreThreads> threads) {

  /** The real disk, clocks and threads. */
  static StoreEnvironment real(Path queueFile) {
    return new StoreEnvironment(
        Database.ofQueue(queueFile),
        Segment.Disk.REAL,
        System::nanoTime,
        InstantSource.system(),
        DiskSpaceMonitor.Volume.REAL,
        StoreThreads::of);
  }
}
