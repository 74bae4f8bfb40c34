package dev.sorcha.peer.core.health;

import java.util.ArrayList;
import java.util.List;

/** Findings about the disk, damaged transactions, and lost or replaced databases. */
final class StorageRules {

  /**
   * Free space below which the disk is filling. The data folder takes up to 1.5 GiB, so this lasts
   * for hours.
   */
  private static final long ROOM_BYTES = 1L << 30;

  /** On small disks, the threshold is this fraction of the disk. */
  private static final int ROOM_PART = 20;

  private static final long MB = 1_000_000;

  private StorageRules() {}

  static List<Finding> of(Facts.Storage storage) {
    List<Finding> found = new ArrayList<>();
    if (!storage.displaced().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.STORAGE_DISPLACED,
              storage.displaced() + " was deleted or replaced while the node runs"));
    }
    if (storage.lostThrough() > 0) {
      found.add(
          new Finding(
              FindingCode.STORAGE_LOST,
              "the database was new or an old copy at the start; sequences up to "
                  + storage.lostThrough()
                  + " had been used before"));
    }
    Facts.Databases databases = storage.databases();
    if (!databases.unused().isEmpty()) {
      found.add(
          new Finding(
              FindingCode.STORAGE_UNUSED,
              "the node uses %s, but there are also transactions in %s"
                  .formatted(databases.used(), String.join(" and ", databases.unused())),
              FindingCode.STORAGE_UNUSED
                  .remedy()
                  .replace("FILE", argument(databases.unused().getFirst()))));
    }
    if (!databases.used().equals(databases.configured())) {
      found.add(
          new Finding(
              FindingCode.STORAGE_ELSEWHERE,
              "the node continues with %s, although its settings name %s"
                  .formatted(databases.used(), databases.configured())));
    }
    if (storage.damaged() > 0) {
      found.add(
          new Finding(
              FindingCode.STORAGE_DAMAGED, "transactions awaiting repair: " + storage.damaged()));
    } else if (storage.repaired() > 0) {
      found.add(
          new Finding(
              FindingCode.STORAGE_REPAIRED,
              "damaged transactions and files since the start: " + storage.repaired()));
    }
    if (!storage.low() && isFilling(storage.disk())) {
      found.add(new Finding(FindingCode.DISK_FILLING, words(storage.disk())));
    }
    return found;
  }

  /**
   * Whether the disk will be full soon. This must hold well before submissions are refused, also on
   * small disks.
   */
  private static boolean isFilling(Facts.Disk disk) {
    long early = Math.min(ROOM_BYTES, disk.totalBytes() / ROOM_PART);
    return disk.totalBytes() > 0 && disk.freeBytes() < Math.max(early, 2 * disk.neededBytes());
  }

  /** {@code /var/peer: 17 MB free of 182 MB, 24 MB needed}. */
  static String words(Facts.Disk disk) {
    return disk.folder()
        + ": "
        + disk.freeBytes() / MB
        + " MB free of "
        + disk.totalBytes() / MB
        + " MB, "
        + disk.neededBytes() / MB
        + " MB needed";
  }

  /** A path that a shell would change is left to the operator. */
  private static String argument(String path) {
    return path.matches("[\\w./-]+") ? path : "FILE";
  }
}
