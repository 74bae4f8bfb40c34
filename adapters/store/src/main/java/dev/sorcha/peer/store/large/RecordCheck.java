package dev.sorcha.peer.store.large;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogRecord;
import java.io.IOException;
import java.util.stream.IntStream;

/** Decides whether stored bytes are intact. It reads the files, never a copy in memory. */
public record RecordCheck(LargeFiles files) {

  /** Whether a record that has a body is intact, including the file of a large one. */
  public boolean isIntact(LogCursor at) throws IOException {
    return at.read().filter(this::isIntact).isPresent();
  }

  public boolean isIntact(LogRecord record) {
    return record.is(LogRecord.LARGE)
        ? IntStream.range(0, Chunk.countOf(record.sizeBytes()))
            .allMatch(index -> isChunkIntact(record, index))
        : TxId.hash(record.content()).equals(record.id());
  }

  public boolean isChunkIntact(LogRecord large, int index) {
    try {
      return LargeFiles.read(
              files.file(large.stage()), index, Chunk.sizeAt(index, large.sizeBytes()))
          .digest()
          .equals(large.digest(index));
    } catch (IOException unreadable) {
      return false;
    }
  }
}
