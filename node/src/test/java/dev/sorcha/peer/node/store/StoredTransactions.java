package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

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
    List<Path> files;
    Path folder = TransactionLog.folderOf(dataDir.resolve(SqliteStore.QUEUE_FILE));
    try (Stream<Path> all = Files.list(folder)) {
      files = all.filter(file -> Segment.firstOf(file).isPresent()).sorted().toList();
    }
    List<Row> rows = new ArrayList<>();
    for (Path file : files) {
      long first = Segment.firstOf(file).orElseThrow();
      try (Segment segment = Segment.open(file, first, Segment.Disk.REAL, true)) {
        List<SegmentEntry> some = segment.after(0);
        while (!some.isEmpty()) {
          for (SegmentEntry entry : some) {
            boolean isIntact =
                segment.read(entry).stream()
                    .anyMatch(it -> Transaction.of(it.content()).id().equals(it.id()));
            rows.add(new Row(entry.place(), entry.id(), isIntact));
          }
          some = segment.after(some.getLast().place());
        }
      }
    }
    return rows;
  }
}
