package dev.sorcha.peer.store.large;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.PositionSet;
import dev.sorcha.peer.store.log.Quarantine;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Staging files: large bodies that are being written and are not transactions yet. Each has a
 * number that is never reused. Only memory records their chunks, so the next start deletes them
 * all.
 *
 * <p>Thread-safe, except {@link #sweep}.
 */
public final class StagingFiles {

  private static final Logger log = LoggerFactory.getLogger(StagingFiles.class);

  private record Written(TxId digest, int size) {}

  private final LargeFiles files;

  /** Stages of bodies that arrive from peers; the core limits their number. */
  private final Map<TxId, Long> arriving = new HashMap<>();

  /** The written chunks of each stage, by index. */
  private final Map<Long, Map<Integer, Written>> written = new HashMap<>();

  /** The number of records that name each stage. Two stored records may share one. */
  private final Map<Long, Integer> used = new HashMap<>();

  private long last;

  /** What the start has found. Used only by the store thread. */
  private final PositionSet incomplete = new PositionSet();

  private boolean hasUnknownOwner;

  /** Whether files without a transaction may exist. */
  private volatile boolean needsSweep = true;

  /**
   * Creates the folder if it is missing.
   *
   * @throws StoreException if files exist without a log: a new log needs none, so the node would
   *     delete them
   */
  public StagingFiles(LargeFiles files, boolean hasLog) throws IOException, StoreException {
    this.files = files;
    NavigableSet<Long> present = files.present();
    if (!hasLog && !present.isEmpty()) {
      throw new StoreException(
          files.folder()
              + " holds large transactions, and the log beside it is missing; put the log back, or"
              + " give a new node its own folder");
    }
    DiskFiles.createFolder("folder", files.folder());
    this.last = present.isEmpty() ? 0 : present.last();
  }

  /** Creates a stage, which lasts until {@link #end}. */
  public synchronized long next() {
    written.put(++last, new HashMap<>());
    return last;
  }

  /** The stage of an arriving body; created with its first chunk. */
  public synchronized long of(TxId id) {
    return arriving.computeIfAbsent(id, _ -> next());
  }

  /** The stage of an arriving body, if it has one. */
  public synchronized Optional<Long> find(TxId id) {
    return Optional.ofNullable(arriving.get(id));
  }

  /** Writes a chunk of an open stage. */
  public void write(long stage, int index, Chunk chunk) throws IOException {
    files.write(stage, index, chunk);
    synchronized (this) {
      Map<Integer, Written> all = written.get(stage);
      if (all == null) {
        needsSweep = true;
      } else {
        all.put(index, new Written(chunk.digest(), chunk.size()));
      }
    }
  }

  /** Reads a chunk of an open stage, and verifies that it is the one that was written. */
  public Chunk read(long stage, int index) throws IOException {
    Written expected;
    synchronized (this) {
      expected = written.getOrDefault(stage, Map.of()).get(index);
    }
    if (expected != null) {
      Chunk chunk = files.read(stage, index, expected.size());
      if (chunk.digest().equals(expected.digest())) {
        return chunk;
      }
    }
    throw new IOException("chunk " + index + " of " + files.file(stage) + " is missing or damaged");
  }

  /**
   * Flushes a stage to disk, and returns its manifest.
   *
   * @throws StoreException also unless its chunks form a complete body of this size
   */
  public Manifest flushed(long stage, int sizeBytes) throws StoreException {
    List<TxId> digests = new ArrayList<>();
    synchronized (this) {
      Map<Integer, Written> all = written.getOrDefault(stage, Map.of());
      for (int index = 0; index < Math.max(all.size(), Chunk.countOf(sizeBytes)); index++) {
        Written chunk = all.get(index);
        if (chunk == null || chunk.size() != Chunk.sizeAt(index, sizeBytes)) {
          throw new StoreException("not all chunks are on disk");
        }
        digests.add(chunk.digest());
      }
    }
    try {
      files.flush(stage);
      return new Manifest(sizeBytes, digests);
    } catch (IOException e) {
      throw new StoreException("its file cannot be written: " + e, e);
    }
  }

  /** Ends the stage of an arriving body, so that other bytes can follow under its ID. */
  public synchronized void end(TxId id) {
    Optional.ofNullable(arriving.remove(id)).ifPresent(this::end);
  }

  /** Ends a stage. Its file is deleted unless it belongs to a transaction. */
  public synchronized void end(long stage) {
    written.remove(stage);
    needsSweep = true;
  }

  /** Assigns a file to a transaction. Its number is not given again, even if the file is lost. */
  public synchronized void use(long stage) {
    used.merge(stage, 1, Integer::sum);
    last = Math.max(last, stage);
  }

  /** Assigns a file to the large transaction at a cursor. */
  public void use(LogCursor at) throws IOException {
    Optional<Long> stage = at.stage();
    stage.ifPresent(this::use);
    hasUnknownOwner |= stage.isEmpty();
    if (stage.isEmpty() || files.file(stage.get()).toFile().length() < at.entry().sizeBytes()) {
      var _ = incomplete.add(at.entry().position());
    }
  }

  /** Reports the records whose files the start has found missing or cut. */
  public void reportMissing(Damage damage) {
    for (var next = incomplete.after(0); next.isPresent(); next = incomplete.after(0)) {
      damage.suspect(next.getAsLong());
      var _ = incomplete.remove(next.getAsLong());
    }
  }

  /** Whether a large transaction has lost the name of its file. */
  public boolean hasUnknownOwner() {
    return hasUnknownOwner;
  }

  /** Whether several records name this stage. */
  public synchronized boolean isShared(long stage) {
    return used.getOrDefault(stage, 0) > 1;
  }

  /** Keeps the files that {@link #sweep} would delete. */
  public void quarantineUnused(Quarantine quarantine) throws IOException {
    for (long stage : unused()) {
      log.warn("no record names a large file; it is now {}", quarantine.move(files.file(stage)));
    }
  }

  private Set<Long> unused() throws IOException {
    Set<Long> stages = files.present();
    synchronized (this) {
      stages.removeIf(stage -> used.containsKey(stage) || written.containsKey(stage));
    }
    return stages;
  }

  /** Called when the large transaction at a cursor was pruned. */
  public void release(LogCursor at) throws IOException {
    at.stage().ifPresent(this::release);
  }

  /** Called when the body of a transaction was pruned. */
  public synchronized void release(long stage) {
    used.computeIfPresent(stage, (_, records) -> records > 1 ? records - 1 : null);
    needsSweep = true;
  }

  /** Whether {@link #sweep} has something to do. */
  public boolean needsSweep() {
    return needsSweep;
  }

  /**
   * Deletes files that belong to no transaction and no open stage. What was pruned must survive a
   * power cut before: otherwise a transaction could return without its file.
   */
  public void sweep() {
    needsSweep = false;
    try {
      for (long stage : unused()) {
        Files.deleteIfExists(files.file(stage));
      }
    } catch (IOException e) {
      log.warn(
          "cannot delete files of pruned large bodies in {}: {}; check disk and permissions",
          files.folder(),
          e.toString());
    }
  }
}
