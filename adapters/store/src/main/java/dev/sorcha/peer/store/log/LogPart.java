package dev.sorcha.peer.store.log;

import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A range of the {@link TransactionLog}. Threads that are never interrupted may read it. */
public interface LogPart extends AutoCloseable {

  /** Entries per read. */
  int BLOCK = 512;

  /** The next entries after a position, in order; empty if there are none. */
  List<SegmentEntry> after(long position) throws IOException;

  /** The newest entry of a transaction. */
  Optional<SegmentEntry> find(TxId id) throws IOException;

  /** Adds those IDs to a set that this part cannot rule out without reading the disk. */
  default void addCandidates(TxId[] ids, Set<TxId> candidates) {
    Collections.addAll(candidates, ids);
  }

  /** Reads a record; empty if it is damaged. */
  Optional<LogRecord> read(SegmentEntry entry) throws IOException;

  /** Reads a record without its content; empty if the head is damaged. */
  Optional<LogRecord> head(SegmentEntry entry) throws IOException;

  /** What is known about a record without reading it; empty if this part keeps no such copy. */
  default Optional<SegmentToc.Item> listed(SegmentEntry entry) throws IOException {
    return Optional.empty();
  }

  @Override
  void close();
}
