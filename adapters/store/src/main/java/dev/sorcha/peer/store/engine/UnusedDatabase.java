package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.ScratchFolder;
import dev.sorcha.peer.store.queuefile.Salvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads a database that no node uses, without a node. It prunes nothing. */
public final class UnusedDatabase implements AutoCloseable {

  private static final int PAGE = 1_024;

  /** The endings of the files that belong to a database. */
  private static final String COMPANIONS =
      "(\\.(log|toc|large|lock|reserve|old|tail|damaged|corrupt-\\d+))?(-wal|-shm|-journal)?";

  private final ScratchFolder dataDir;
  private final TransactionStore store;

  private UnusedDatabase(ScratchFolder dataDir, TransactionStore store) {
    this.dataDir = dataDir;
    this.store = store;
  }

  /** Opens a database, which is migrated or recovered as at the start of a node. */
  public static UnusedDatabase open(Path queueFile) throws IOException, StoreException {
    ScratchFolder dataDir = ScratchFolder.in(DiskFiles.folderOf(queueFile));
    try {
      StoreConfig config = StoreConfig.DEFAULT.keepingAll();
      return new UnusedDatabase(
          dataDir, TransactionStore.open(dataDir.empty(), queueFile, config, _ -> {}, _ -> {}));
    } catch (IOException | StoreException | RuntimeException failed) {
      DiskFiles.close(dataDir);
      throw failed;
    }
  }

  /** The next stored transactions, ascending; none at the end. */
  public List<Delivery> storedAfter(long sequence) throws StoreException {
    return store.storedAfter(sequence, 0, PAGE);
  }

  /** The next entries of the outbox and dead letters, ascending; none at the end. */
  public List<CoreLoader.Pending> pendingAfter(long position) throws StoreException {
    return store.loader().pendingAfter(position, PAGE);
  }

  /** Reads a transaction; empty if it is damaged. */
  public Optional<Transaction> find(TxId id) throws StoreException {
    return store.find(id);
  }

  /** Whether damage has taken its tables, so that every own transaction counts as pending. */
  public static boolean wasSalvaged(Path queueFile) throws IOException {
    return !Salvage.kept(queueFile).isEmpty();
  }

  /** Whether some records could not be read. */
  public boolean isDamaged() {
    return store.status().damaged() > 0
        || store.gaps().all().stream().anyMatch(it -> it.gap().cause() == Gap.Cause.DAMAGED);
  }

  @Override
  public void close() throws IOException {
    try (dataDir) {
      store.close();
    }
  }

  /** Moves a closed database into a new folder beside it, and returns that folder. */
  public static Path setAside(Path queueFile) throws IOException {
    Path parent = DiskFiles.folderOf(queueFile);
    String names = Pattern.quote(String.valueOf(queueFile.getFileName())) + COMPANIONS;
    Path folder = Files.createTempDirectory(parent, "rescued-");
    for (Path part : DiskFiles.list(parent, names)) {
      Files.move(part, folder.resolve(part.getFileName()));
    }
    return folder;
  }
}
