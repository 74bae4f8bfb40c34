package dev.sorcha.peer.store.upgrade;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.disk.SqliteLibrary;
import dev.sorcha.peer.store.large.LargeFiles;
import dev.sorcha.peer.store.log.Damage;
import dev.sorcha.peer.store.log.Horizon;
import dev.sorcha.peer.store.log.LogCursor;
import dev.sorcha.peer.store.log.LogFiles;
import dev.sorcha.peer.store.log.LogReads;
import dev.sorcha.peer.store.log.LogRecord;
import dev.sorcha.peer.store.log.Segment;
import dev.sorcha.peer.store.log.SegmentFactory;
import dev.sorcha.peer.store.log.SegmentToc;
import dev.sorcha.peer.store.log.TransactionLog;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the database of version 8, which had all transactions, while the node serves them.
 *
 * <pre>
 *   tx_queue.db ──rename──► .old ──copy outbox and subscribers──► .new ──rename──► tx_queue.db
 *                            └──copy transactions, a segment at a time──► log; then .old is deleted
 * </pre>
 *
 * <p>An interrupted upgrade continues at the next start: each step leaves files that show how far
 * it is.
 */
public final class Upgrade {

  private static final Logger log = LoggerFactory.getLogger(Upgrade.class);

  /** The version with all transactions in the database. */
  private static final int OLD_VERSION = 8;

  /** Bytes of a copied segment. */
  private static final long SEGMENT_BYTES = 64L << 20;

  /** Statements that copy the small tables. The old database is attached as {@code old}. */
  private static final List<String> COPIES =
      List.of(
          "INSERT INTO transaction_queue (tx_hash, tx_data, queued_at, retry_count, last_attempt,"
              + " sequence, size, first_attempt, next_attempt, last_reason, retried) SELECT"
              + " q.tx_hash, x'', q.queued_at, q.retry_count, q.last_attempt, q.sequence, t.size,"
              + " q.first_attempt, q.next_attempt, q.last_reason, q.retried"
              + " FROM old.transaction_queue q JOIN old.transactions t ON t.sequence = q.sequence"
              + " ORDER BY q.sequence",
          "INSERT INTO custody SELECT sequence, peer_id, net_group, since FROM old.custody",
          "INSERT INTO dead_letters SELECT d.sequence, t.hash, t.size, d.queued_at, d.attempts,"
              + " d.first_attempt, d.last_attempt, d.reason, d.retried FROM old.dead_letters d"
              + " JOIN old.transactions t ON t.sequence = d.sequence",
          "INSERT INTO discarded SELECT d.sequence, t.hash, d.discarded_at FROM old.discarded d"
              + " JOIN old.transactions t ON t.sequence = d.sequence",
          "UPDATE seal SET generation = 1",
          "INSERT INTO subscribers (name, acknowledged, created_at, last_seen, suspended_at,"
              + " gap_after, gap_through, gap_since) SELECT name, acknowledged, created_at,"
              + " last_seen, suspended_at, gap_after, gap_through, gap_since FROM old.subscribers",
          "INSERT INTO verdicts (hash, subscriber, sequence, accepted, reason, judged_at)"
              + " SELECT t.hash, v.subscriber, v.sequence, v.accepted, v.reason,"
              + " v.judged_at FROM old.verdicts v JOIN old.transactions t"
              + " ON t.sequence = v.sequence",
          "UPDATE retention SET pruned_through = (SELECT pruned_through FROM old.retention),"
              + " given_through = (SELECT coalesce(max(seq), 0) FROM old.sqlite_sequence"
              + " WHERE name = 'transactions')",
          "UPDATE retention SET queued_through = (SELECT coalesce(max(sequence), 0)"
              + " FROM old.transactions)");

  /** A copied segment, the position after it, and the positions whose bodies were damaged. */
  private record Copied(Segment segment, long next, List<Long> damaged) {}

  private final Path old;
  private final Path tail;
  private final BlockingQueue<Copied> copied = new LinkedBlockingQueue<>(2);
  private Optional<LegacyDatabase> part = Optional.empty();

  /** The next log position to copy. */
  private long first = 1;

  private Damage damage = new Damage();
  private volatile boolean isStopped;

  private Upgrade(Path queueFile) {
    this.old = oldOf(queueFile);
    this.tail = tailOf(queueFile);
  }

  private static Path oldOf(Path queueFile) {
    return DiskFiles.beside(queueFile, ".old");
  }

  /** The append log of older versions: transactions that were not in the database yet. */
  static Path tailOf(Path queueFile) {
    return DiskFiles.beside(queueFile, ".tail");
  }

  /** Whether transactions are still in an old database beside this one. */
  public static boolean isUnfinished(Path queueFile) {
    return Files.exists(oldOf(queueFile));
  }

  /** Whether an older version wrote a database. */
  public static boolean isOld(Connection queue) throws SQLException {
    long version = Sql.number(queue, "PRAGMA user_version");
    return version > 0 && version <= OLD_VERSION;
  }

  /**
   * Replaces an old database by a new one without transactions. Must run before the file is opened.
   *
   * @throws StoreException if the old files cannot be moved or read
   */
  public static Upgrade of(Path queueFile) throws StoreException {
    Upgrade upgrade = new Upgrade(queueFile);
    SqliteLibrary.load(DiskFiles.folderOf(queueFile));
    try {
      if (Files.exists(queueFile) && Files.notExists(upgrade.old) && isOldFile(queueFile)) {
        moveAside(queueFile, upgrade.old);
      }
      if (Files.exists(upgrade.old) && Files.notExists(queueFile)) {
        Database.ofQueue(queueFile).create(".new", upgrade::copyTables);
      }
      return upgrade;
    } catch (IOException | SQLException e) {
      throw new StoreException(
          queueFile,
          "of an older version cannot be migrated",
          e,
          "keep all files, check the disk, and start again");
    }
  }

  /** Whether a file is the database of an older version; false if it cannot be read. */
  public static boolean isOldFile(Path queueFile) {
    try (Connection queue = Database.connect(queueFile, true)) {
      return Sql.number(queue, "PRAGMA application_id") == Schema.QUEUE.applicationId()
          && isOld(queue);
    } catch (SQLException otherProblem) {
      // Opening the file for writing reports it.
      return false;
    }
  }

  private static void moveAside(Path queueFile, Path old) throws IOException, StoreException {
    log.info("migrating {} from an older version", queueFile);
    try (Connection queue = Database.connect(queueFile, false)) {
      Sql.execute(queue, "PRAGMA synchronous = FULL");
      chunksToFiles(queue, LargeFiles.of(queueFile));
      Sql.execute(queue, "PRAGMA wal_checkpoint(TRUNCATE)");
    } catch (SQLException damaged) {
      log.error("{} is damaged: {}; the node migrates what it can read", queueFile, damaged);
    }
    Database.moveWal(queueFile, old);
    DiskFiles.rename(queueFile, old);
  }

  /** Backups of older versions have the chunks of large bodies in rows. */
  private static void chunksToFiles(Connection queue, LargeFiles files)
      throws SQLException, IOException, StoreException {
    DiskFiles.createFolder("folder", files.folder());
    for (long stage :
        Sql.list(queue, "SELECT stage FROM large WHERE digests IS NULL", row -> row.getLong(1))) {
      String ofStage = " FROM chunks WHERE stage = ? ORDER BY place";
      List<byte[]> chunks = Sql.list(queue, "SELECT data" + ofStage, row -> row.getBytes(1), stage);
      for (int index = 0; index < chunks.size(); index++) {
        files.write(stage, index, Chunk.of(chunks.get(index)));
      }
      files.flush(stage);
      ByteBuffer digests = ByteBuffer.allocate(chunks.size() * TxId.BYTES);
      Sql.list(queue, "SELECT digest" + ofStage, row -> row.getBytes(1), stage)
          .forEach(digests::put);
      Sql.update(queue, "UPDATE large SET digests = ? WHERE stage = ?", digests.array(), stage);
    }
  }

  private void copyTables(Connection queue) throws SQLException {
    Sql.update(queue, "ATTACH ? AS old", old.toAbsolutePath().toString());
    for (String copy : COPIES) {
      try {
        Sql.execute(queue, copy);
      } catch (SQLException damaged) {
        // Own transactions without a row are announced again.
        log.error("cannot migrate a table of {}: {}", old, damaged.getMessage());
        if (!Database.isDamage(damaged)) {
          throw damaged;
        }
      }
    }
  }

  /** Adds what is not copied yet to the log: the old database, then its append log. */
  public void join(TransactionLog transactions) throws IOException, StoreException {
    damage = transactions.reads().damage();
    if (Files.exists(old)) {
      try {
        part = Optional.of(new LegacyDatabase(old, damage));
      } catch (SQLException e) {
        throw StoreException.unreadable(old, e);
      }
      for (LogCursor at = transactions.reads().after(0);
          at.next() && at.entry().position() <= part.get().last(); ) {
        first = at.entry().position() + 1;
      }
      if (first <= part.get().last()) {
        transactions.insert(part.get(), first, part.get().last());
      } else {
        part.get().close();
        finish();
      }
    }
    if (Files.exists(tail)) {
      List<LogRecord> rest = LegacyTail.read(tail);
      rest.removeIf(record -> record.position() <= transactions.last());
      transactions.append(rest, true);
      Files.delete(tail);
    }
  }

  /** Copies the transactions on a thread of its own, if there are any. */
  public void start(Path folder, Horizon horizon) {
    long begin = first;
    part.ifPresent(from ->
        Thread.ofPlatform()
            .daemon()
            .name("store-upgrade")
            .start(() -> copy(from, begin, folder, horizon)));
  }

  private void copy(LegacyDatabase from, long begin, Path folder, Horizon horizon) {
    try {
      long next = begin;
      while (!isStopped && next <= from.last()) {
        Copied segment = copySegment(from, next, folder, horizon);
        next = segment.next();
        copied.put(segment);
      }
    } catch (IOException e) {
      log.error("cannot copy transactions out of {}: {}; the next start continues", old, e);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private Copied copySegment(LegacyDatabase from, long first, Path folder, Horizon horizon)
      throws IOException {
    long free = Files.getFileStore(folder).getUsableSpace();
    if (free < 2 * Math.min(SEGMENT_BYTES, Files.size(old))) {
      throw new IOException("only " + (free >> 20) + " MB are free on the disk");
    }
    long[] next = {first};
    List<Long> damaged = new ArrayList<>();
    Segment segment =
        SegmentFactory.write(
            folder.resolve(LogFiles.segmentName(first)),
            first,
            damage,
            draft -> next[0] = copy(from, first, horizon, draft, damaged));
    return new Copied(segment, next[0], damaged);
  }

  /** Fills a segment; returns the position after it. */
  private long copy(
      LegacyDatabase from, long first, Horizon horizon, Segment draft, List<Long> damaged)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 18);
    for (LogCursor at = new LogCursor(from, first - 1); at.next(); ) {
      if (isStopped || draft.bytes() >= SEGMENT_BYTES) {
        return at.entry().position();
      }
      boolean hasBody = horizon.hasBody(at.entry());
      Optional<LogRecord> record = hasBody ? at.read() : at.head().map(LogRecord::pruned);
      if (record.isPresent()) {
        draft.append(List.of(record.get()), false, buffer);
      } else if (hasBody) {
        draft.appendDamaged(
            at.head().orElse(SegmentToc.Item.guessedFrom(at.entry()).head()), buffer);
        damaged.add(at.entry().position());
      }
    }
    return from.last() + 1;
  }

  /** Puts copied segments in place of the old database. Store thread only. */
  public void step(LogReads reads) {
    Copied next = copied.poll();
    if (next == null || part.isEmpty()) {
      return;
    }
    LegacyDatabase rest = part.get();
    boolean isOver = next.next() > rest.last();
    reads.change(parts -> {
      parts.put(next.segment().first(), next.segment());
      if (!isOver) {
        parts.put(next.next(), rest);
      }
    });
    next.damaged().forEach(damage::suspect);
    if (isOver) {
      finish();
    }
  }

  private void finish() {
    part = Optional.empty();
    try {
      Database.delete(old);
      log.info("migration complete");
    } catch (IOException e) {
      log.warn("cannot delete {}: {}; delete it", old, e.toString());
    }
  }

  /** Whether {@link #step} will have something to do. */
  public boolean isRunning() {
    return part.isPresent();
  }

  public void stop() {
    isStopped = true;
    copied.clear();
  }
}
