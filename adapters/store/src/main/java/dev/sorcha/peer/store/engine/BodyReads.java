package dev.sorcha.peer.store.engine;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.large.RecordCheck;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads bodies, whole or in chunks, on the reader thread. Small bodies are cut on request. Bytes
 * whose hash does not match are never returned (guarantee D10).
 */
record BodyReads(LogReads records, LargeFiles files) {

  private static final Logger log = LoggerFactory.getLogger(BodyReads.class);

  /** A chunk, and the size of its body: 0 if this node does not have the body. */
  record Piece(int sizeBytes, Optional<Chunk> chunk) {
    static final Piece NONE = new Piece(0, Optional.empty());
  }

  /** The intact ones of some bodies up to 1 MiB. */
  List<Transaction> small(List<TxId> ids) throws IOException {
    return verified(records.read(ids));
  }

  /** The bodies of those records that are intact and not large. */
  List<Transaction> verified(List<LogRecord> read) throws IOException {
    List<Transaction> bodies = new ArrayList<>(read.size());
    for (LogRecord record : read) {
      if (!record.is(LogRecord.LARGE)) {
        whole(record).ifPresent(bodies::add);
      }
    }
    return bodies;
  }

  /** Reads a body of any size, and returns whether all of its bytes are stored and undamaged. */
  boolean isIntact(TxId id) throws IOException {
    LogRecord record = records.read(id).orElse(null);
    boolean isIntact = record != null && new RecordCheck(files).isIntact(record);
    if (record != null && !isIntact) {
      records.onDamage(id);
    }
    return isIntact;
  }

  /** A body of any size; empty if it is missing or damaged. */
  Optional<Transaction> whole(TxId id) throws IOException {
    Optional<LogRecord> record = records.read(id);
    return record.isEmpty() ? Optional.empty() : whole(record.get());
  }

  private Optional<Transaction> whole(LogRecord record) throws IOException {
    if (record.is(LogRecord.LARGE)) {
      List<Chunk> all = new ArrayList<>();
      for (int index = 0;
          index == all.size() && index < Chunk.countOf(record.sizeBytes());
          index++) {
        verified(record, index).ifPresent(all::add);
      }
      // The chunks match the manifest, which was written when they matched the ID.
      boolean isWhole = all.size() == Chunk.countOf(record.sizeBytes());
      return isWhole ? Optional.of(Transaction.joined(record.id(), all)) : Optional.empty();
    }
    Transaction body = Transaction.owning(record.content());
    if (!body.id().equals(record.id())) {
      records.onDamage(record.id());
      return Optional.empty();
    }
    return Optional.of(body);
  }

  Optional<Manifest> manifest(TxId id) throws IOException {
    return records.read(id).map(it -> it.is(LogRecord.LARGE) ? it.manifest() : manifestOfSmall(it));
  }

  private static Manifest manifestOfSmall(LogRecord record) {
    IntStream indexes = IntStream.range(0, Chunk.countOf(record.sizeBytes()));
    return new Manifest(
        record.sizeBytes(), indexes.mapToObj(it -> cut(record, it).digest()).toList());
  }

  private static Chunk cut(LogRecord small, int index) {
    return Chunk.of(small.content(), index * Chunk.SIZE, Chunk.sizeAt(index, small.sizeBytes()));
  }

  Piece piece(TxId id, int index) throws IOException {
    LogRecord record = records.read(id).orElse(null);
    return record == null ? Piece.NONE : new Piece(record.sizeBytes(), chunk(record, index));
  }

  private Optional<Chunk> chunk(LogRecord record, int index) throws IOException {
    if (index >= Chunk.countOf(record.sizeBytes())) {
      return Optional.empty();
    }
    return record.is(LogRecord.LARGE) ? verified(record, index) : Optional.of(cut(record, index));
  }

  private Optional<Chunk> verified(LogRecord record, int index) throws IOException {
    try {
      Chunk chunk = files.read(record.stage(), index, Chunk.sizeAt(index, record.sizeBytes()));
      if (chunk.digest().equals(record.digest(index))) {
        return Optional.of(chunk);
      }
    } catch (IOException unreadable) {
      log.debug("cannot read chunk {} of transaction {}", index, record.id(), unreadable);
    }
    records.onDamage(record.id());
    return Optional.empty();
  }
}
