package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.store.disk.DiskSpaceMonitor;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.sql.ConnectionSource;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/** Builds environments that differ from the real one in what a test controls. */
final class TestEnvironments {

  private TestEnvironments() {}

  static StoreEnvironment with(ConnectionSource source, Segment.Disk disk, LongSupplier nanos) {
    return new StoreEnvironment(
        source,
        disk,
        nanos,
        InstantSource.system(),
        DiskSpaceMonitor.Volume.REAL,
        StoreThreads::of);
  }
}
