package dev.sorcha.peer.app.cli.backup;

import dev.sorcha.peer.app.cli.client.NodeFolder;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.location.DatabaseLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the queue file of a data folder for commands that read it directly.
 *
 * <p>The folder remembers the file in its {@link DatabaseLocation}. A folder without that record
 * names it only in {@code node.json}, which a crash or a snapshot leaves behind. After the folder
 * has moved, either path may lead to the transactions of another node.
 */
final class QueueLocation {

  private QueueLocation() {}

  /**
   * Returns the queue file.
   *
   * @throws CommandFailed if only a leftover names it, and it may be another node's
   */
  static Path of(Path dataDir) throws CommandFailed {
    Path here = dataDir.resolve(TransactionStore.QUEUE_FILE);
    DatabaseLocation location = DatabaseLocation.of(dataDir);
    Optional<Path> recorded = recorded(dataDir);
    Path named = recorded.orElse(location.lastUsed());
    boolean isRemembered = location.hasLastUsed() && isSameFile(named, location.lastUsed());
    if (isRemembered || isInside(named, dataDir)) {
      return named;
    }
    if (recorded.isEmpty() && (Files.exists(here) || !Files.exists(named))) {
      return here;
    }
    boolean hasMoved =
        Files.notExists(named)
            || DataDirectory.isOne(Objects.requireNonNullElse(named.getParent(), named));
    if (hasMoved && Files.exists(here)) {
      return here;
    }
    if (isRunning(dataDir)) {
      return named;
    }
    throw new CommandFailed(
        ExitCode.FAILED,
        ("no node runs in %s, and the last one kept its transactions in %s, which another node may"
                + " be using now; name the right database with --queue-file")
            .formatted(dataDir, Formats.sanitize(named.toString(), 500)));
  }

  private static Optional<Path> recorded(Path dataDir) {
    try {
      return Optional.of(new NodeFolder(dataDir).read().queueFile())
          .filter(path -> !path.isEmpty())
          .map(Path::of);
    } catch (NodeUnreachable | InvalidPathException e) {
      return Optional.empty();
    }
  }

  private static boolean isSameFile(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException missing) {
      return false;
    }
  }

  private static boolean isInside(Path file, Path folder) {
    try {
      return file.toRealPath().startsWith(folder.toRealPath());
    } catch (IOException missing) {
      return false;
    }
  }

  /** The process may be running in the original of a copy, and another command may hold a lock. */
  private static boolean isRunning(Path dataDir) {
    try {
      new NodeFolder(dataDir).running();
      return DataDirectory.isHeld(dataDir);
    } catch (NodeUnreachable gone) {
      return false;
    }
  }
}
