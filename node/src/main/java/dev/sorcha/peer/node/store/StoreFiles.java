package dev.sorcha.peer.node.store;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The open files of a store, besides its database.
 *
 * @param place detects deleted or replaced files; created for each database that a start opens
 * @param mark covers the assigned sequences
 * @param isWithoutDatabase whether a node ran in this folder before, but its database is missing
 */
record StoreFiles(
    BestEffortFile peers,
    TransactionLog transactions,
    Horizon horizon,
    LargeFiles large,
    DiskRoom room,
    Supplier<HeldPlace> place,
    SequenceMark mark,
    Upgrade upgrade,
    boolean isWithoutDatabase) {

  /** Whether a node ran in this folder before: its other files exist. */
  static boolean hadLife(Path dataDir) {
    return Files.exists(dataDir.resolve(SqliteStore.PEERS_FILE))
        || Files.exists(dataDir.resolve(SequenceMark.FILE));
  }

  /**
   * The last sequence that may have been assigned before this start; 0 if none was.
   *
   * <p>Folders of older versions have no mark. If their database is missing, too, their sequences
   * are unknown. At any realistic rate they lie below the microseconds since 1970.
   */
  long lastGiven() {
    return isWithoutDatabase && mark.isNew() ? System.currentTimeMillis() * 1_000 : mark.last();
  }
}
