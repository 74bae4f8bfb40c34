package dev.sorcha.peer.node;

import dev.sorcha.peer.base.config.Purpose;
import dev.sorcha.peer.base.lifecycle.Errors;
import dev.sorcha.peer.node.datadir.PurposeFile;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;

/** Checks and changes the {@link PurposeFile} as a part of a node's start. */
public final class Purposes {

  private Purposes() {}

  /**
   * Checks that a starting node has all purposes of its folder, and records new ones.
   *
   * @throws StartException if one is missing, or the file cannot be used
   */
  static void require(Path dataDir, Set<Purpose> current) throws StartException {
    try {
      PurposeFile.require(dataDir, current);
    } catch (IOException refused) {
      throw new StartException("config", 78, Errors.messageOf(refused), refused);
    }
  }

  /**
   * Removes purposes from the folder of a stopped node.
   *
   * @throws StartException if a node runs in the folder, or the file cannot be used
   */
  public static void drop(Path dataDir, Collection<Purpose> dropped) throws StartException {
    try (DataDirectory folder = DataDirectory.open(dataDir)) {
      PurposeFile.remove(folder.path(), dropped);
    } catch (StoreException inUse) {
      throw new StartException("store", 75, Errors.messageOf(inUse), inUse);
    } catch (IOException unusable) {
      throw new StartException("config", 78, Errors.messageOf(unusable), unusable);
    }
  }
}
