package dev.sorcha.peer.topics.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.Placement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.sqlite.ProgressHandler;

/** An index whose entries a test writes directly, and whose reads all go to the file. */
final class IndexFixture implements AutoCloseable {
  final IndexFile file;
  final TopicIndex index;
  final LeafRows leaves;

  /** The entries that are not deleted. The sequence of each is also the time of its arrival. */
  final List<IndexEntry> entries = new ArrayList<>();

  long last;
  long sequence;
  volatile long steps;
  volatile Runnable onStep = () -> {};

  private final TransactionStore store;
  private final IndexWriter writer;

  IndexFixture(Path folder) throws StoreException {
    Path queue = folder.resolve(TransactionStore.QUEUE_FILE);
    store = TransactionStore.open(folder, queue, StoreConfig.DEFAULT, _ -> {}, _ -> {});
    file = new IndexFile(folder);
    index = new TopicIndex(file, store, filter -> filter, () -> {});
    leaves = new LeafRows(file, index);
    writer = new IndexWriter(file, index, key -> Origin.of(key, Optional.empty(), true), 0, false);
  }

  static PeerId origin(int number) {
    return new PeerId("%064x".formatted(number + 1));
  }

  IndexEntry add(String listing, int origin, int count) throws StoreException {
    return add(listing, origin, count, KeyStatus.VALID, 1);
  }

  IndexEntry add(String listing, int origin, int count, KeyStatus key, int sizeBytes)
      throws StoreException {
    last += count;
    sequence++;
    TxId hash = TxId.hash(Long.toString(sequence).getBytes(UTF_8));
    var placement = new Placement(Placement.Kind.NEXT, List.of(), false, 0);
    var entry =
        new IndexEntry(
            last,
            count,
            listing,
            origin(origin),
            1,
            sequence,
            placement,
            sequence,
            sequence,
            hash,
            hash,
            sizeBytes,
            sequence,
            key);
    file.write(on ->
        on.update(
            "INSERT OR IGNORE INTO streams VALUES (?, ?, x'', NULL)",
            entry.origin().hex(),
            listing));
    writer.add(entry);
    index.tail.dropThrough(last);
    entries.add(entry);
    return entry;
  }

  void prune(List<IndexEntry> pruned) throws StoreException {
    writer.delete(pruned, true);
    entries.removeAll(new HashSet<>(pruned));
  }

  /** Returns the number of steps that SQLite's virtual machine takes for some work. */
  long stepsOf(IndexFile.Batch<?> work) throws StoreException {
    file.write(on -> {
      on.postings().write();
      ProgressHandler.setHandler(
          on.jdbc(),
          1,
          new ProgressHandler() {
            @Override
            @SuppressWarnings("NonAtomicVolatileUpdate") // The caller holds the connection.
            protected int progress() {
              steps++;
              onStep.run();
              return 0;
            }
          });
    });
    steps = 0;
    var _ = work.run();
    long counted = steps;
    file.write(on -> ProgressHandler.clearHandler(on.jdbc()));
    return counted;
  }

  @Override
  public void close() {
    file.close();
    store.close();
  }
}
