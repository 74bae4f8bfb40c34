package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the log of a node as another program, while the node may run. */
public final class StoredTransactions {

  /**
   * A stored transaction.
   *
   * @param isIntact whether its bytes match its ID
   */
  public record Row(long sequence, TxId id, boolean isIntact) {}

  private StoredTransactions() {}

  /** Returns all transactions of a data folder, in delivery order. */
  public static List<Row> of(Path dataDir) throws IOException {
    Path folder = LogFiles.folderOf(dataDir.resolve(TransactionStore.QUEUE_FILE));
    List<Row> rows = new ArrayList<>();
    for (Path file : DiskFiles.list(folder, LogFiles.SEGMENT_NAME)) {
      try (Segment segment = SegmentFactory.open(file, FileChannel.open(file), new Damage())) {
        for (LogCursor at = new LogCursor(segment, 0); at.next(); ) {
          boolean isIntact =
              at.read().stream().anyMatch(it -> Transaction.of(it.content()).id().equals(it.id()));
          rows.add(new Row(at.entry().position(), at.entry().id(), isIntact));
        }
      }
    }
    return rows;
  }
}
