package dev.sorcha.peer.store.delivery;

import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.sql.Sql;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the publisher must remember beyond the log's retention: blocks of idempotency keys, and its
 * last message in each topic. The content is opaque here. Thread-safe.
 *
 * <p>Changes wait in memory for the next checkpoint, and need no fsync of their own, because the
 * log has the same facts. Invariant: pruning never passes {@link #recordedThrough}, and each commit
 * that saves the marks of pruning also saves these rows.
 */
public final class PublicationRows {
  /** Beyond this number, the topics that were idle for longest are left to the topic index. */
  private static final int MAX_HEADS = 500_000;

  /** The number of written heads after which the limit is applied again. */
  private static final int TRIM_INTERVAL = 32_768;

  /** A few messages can complete one block, begin the next, and let a third expire. */
  private static final int QUIET_BLOCKS = 3;

  private static final int MAX_UNSAVED_BLOCKS = 1_024;
  private static final int MAX_UNSAVED_HEADS = 65_536;

  /**
   * How far the rows reach.
   *
   * @param through the sequence up to which the rows cover all own envelopes; -1 if that is unknown
   * @param uptimeMillis the clock by which keys expire
   */
  public record Progress(long through, long uptimeMillis) {
    public static final Progress UNKNOWN = new Progress(-1, 0);
  }

  /** An empty value stands for a deletion. */
  private final Map<Long, ByteBuffer> blocks = new ConcurrentHashMap<>();

  private final Map<String, byte[]> heads = new ConcurrentHashMap<>();

  private volatile Progress saved;
  private volatile Optional<Progress> reported = Optional.empty();
  private int headsSinceTrim = TRIM_INTERVAL;

  public PublicationRows(Connection on) throws SQLException {
    saved =
        CheckedRows.read(on, "publication_progress", 1)
            .map(ByteBuffer::wrap)
            .map(it -> new Progress(it.getLong(), it.getLong()))
            .orElse(Progress.UNKNOWN);
  }

  public Progress saved() {
    return saved;
  }

  /** Takes the publisher's progress. Its sequence may lie beyond the end of the log. */
  public void report(Progress progress) {
    reported = Optional.of(progress);
  }

  /** The last sequence that may be pruned. A store that never had a publisher holds nothing. */
  public long recordedThrough() {
    return reported
        .map(Progress::through)
        .orElse(saved.through() < 0 ? Long.MAX_VALUE : saved.through());
  }

  public void putBlock(long number, ByteBuffer content) {
    blocks.put(number, content);
  }

  public void putHead(String topic, byte[] content) {
    heads.put(topic, content);
  }

  public Optional<byte[]> unsavedBlock(long number) {
    return Optional.ofNullable(blocks.get(number)).map(PublicationRows::bytesOf);
  }

  private static byte[] bytesOf(ByteBuffer content) {
    byte[] bytes = new byte[content.remaining()];
    content.get(content.position(), bytes);
    return bytes;
  }

  public Optional<byte[]> unsavedHead(String topic) {
    return Optional.ofNullable(heads.get(topic));
  }

  public static List<Long> blockNumbers(Connection on) throws SQLException {
    return Sql.list(on, "SELECT id FROM publication_keys ORDER BY id", row -> row.getLong(1));
  }

  public static Optional<byte[]> block(Connection on, long number) throws SQLException {
    return CheckedRows.read(on, "publication_keys", number);
  }

  public static Optional<byte[]> head(Connection on, String topic) throws SQLException {
    return CheckedRows.read(on, "publication_heads", topic);
  }

  /** Whether so many changes wait that the publisher must add no more. */
  public boolean isFull() {
    return heads.size() >= MAX_UNSAVED_HEADS
        || (blocks.size() >= MAX_UNSAVED_BLOCKS
            && blocks.values().stream().filter(ByteBuffer::hasRemaining).count()
                >= MAX_UNSAVED_BLOCKS);
  }

  /** Whether the changes are too many to leave to a replay of the log. */
  public boolean hasManyChanges() {
    return heads.size() >= ReplayLimit.COUNT || blocks.size() > QUIET_BLOCKS;
  }

  public boolean isDirty() {
    return !blocks.isEmpty()
        || !heads.isEmpty()
        || reported.filter(it -> it.uptimeMillis() != saved.uptimeMillis()).isPresent();
  }

  /** Writes the waiting changes on the store thread, and returns what to run after the commit. */
  public Runnable write(Connection on, long lastSequence) throws SQLException {
    // Read first, so that the rows cover at least what it says.
    Progress progress =
        reported
            .map(it -> new Progress(Math.min(it.through(), lastSequence), it.uptimeMillis()))
            .orElse(saved);
    Map<Long, ByteBuffer> newBlocks = new TreeMap<>(blocks);
    Map<String, byte[]> newHeads = new TreeMap<>(heads);
    for (Map.Entry<Long, ByteBuffer> block : newBlocks.entrySet()) {
      CheckedRows.write(on, "publication_keys", Map.of(block.getKey(), bytesOf(block.getValue())));
    }
    CheckedRows.write(on, "publication_heads", newHeads);
    if (!progress.equals(saved)) {
      ByteBuffer content =
          ByteBuffer.allocate(2 * Long.BYTES)
              .putLong(progress.through())
              .putLong(progress.uptimeMillis());
      CheckedRows.write(on, "publication_progress", Map.of(1, content.array()));
    }
    headsSinceTrim += newHeads.size();
    if (headsSinceTrim > TRIM_INTERVAL) {
      trimHeads(on, MAX_HEADS);
      headsSinceTrim = 0;
    }
    return () -> {
      newBlocks.forEach(blocks::remove);
      newHeads.forEach(heads::remove);
      saved = progress;
    };
  }

  /** A replaced row gets the highest row number, so the lowest ones were idle for longest. */
  static void trimHeads(Connection on, int max) throws SQLException {
    Sql.update(
        on,
        "DELETE FROM publication_heads WHERE rowid <="
            + " (SELECT rowid FROM publication_heads ORDER BY rowid DESC LIMIT 1 OFFSET ?)",
        max);
  }
}
