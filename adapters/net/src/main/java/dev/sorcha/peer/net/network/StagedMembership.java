package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.net.keys.NodeIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A membership that is being obtained, in the folder {@code network.new}. That folder has the
 * layout of a data folder: {@code network/}, and {@code node.key} if the node needs a new key.
 *
 * <p>The staged membership counts once its {@code network.json} exists. {@link #commit} can be
 * repeated after a crash at any point, so a node has either its old membership or its new one. It
 * deletes nothing: the old membership and the old key move to {@code network.old-N}.
 */
public final class StagedMembership {

  private static final String NETWORK = "network";
  private static final String KEY = "node.key";
  private static final String CERTIFICATE = "node.crt";

  private final Path dataDir;
  private final Path stage;

  public StagedMembership(Path dataDir) {
    this.dataDir = dataDir;
    this.stage = dataDir.resolve("network.new");
  }

  /**
   * Returns a new key for the node. It is the same one until the next commit or discard, because
   * the authority may have admitted it although its response was lost.
   */
  public NodeIdentity newKey() throws IOException {
    PrivateFile.createFolder(stage);
    return NodeIdentity.loadOrCreate(stage);
  }

  /** Returns the folder into which the membership is written, without remains of a failed write. */
  public Path prepare() throws IOException {
    delete(stage.resolve(NETWORK));
    return PrivateFile.createFolder(stage);
  }

  /** Forgets the new key and anything else that was staged. */
  public void discard() throws IOException {
    delete(stage);
  }

  /**
   * Puts a complete staged membership in force, and otherwise does nothing. It must run before the
   * node's identity is read.
   *
   * @return the folder to which an earlier membership or key was moved
   */
  public Optional<Path> commit() throws IOException {
    if (!Files.exists(stage.resolve("network/network.json"))) {
      return Optional.empty();
    }
    Path current = dataDir.resolve(NETWORK);
    if (Files.exists(stage.resolve(KEY))) {
      PrivateFile.createFolder(current);
      PrivateFile.write(current.resolve(KEY), Files.readAllBytes(dataDir.resolve(KEY)));
      PrivateFile.delete(dataDir.resolve(CERTIFICATE));
      move(stage.resolve(KEY), dataDir.resolve(KEY));
      move(stage.resolve(CERTIFICATE), dataDir.resolve(CERTIFICATE));
    }
    Optional<Path> old = Files.exists(current) ? Optional.of(unusedName()) : Optional.empty();
    if (old.isPresent()) {
      move(current, old.get());
    }
    move(stage.resolve(NETWORK), current);
    discard();
    return old;
  }

  private Path unusedName() {
    int number = 1;
    while (Files.exists(dataDir.resolve("network.old-" + number))) {
      number++;
    }
    return dataDir.resolve("network.old-" + number);
  }

  /** Forces each step to disk, so that a power cut cannot reorder them. */
  private void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    try (FileChannel names = FileChannel.open(dataDir)) {
      names.force(true);
    }
  }

  private static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
