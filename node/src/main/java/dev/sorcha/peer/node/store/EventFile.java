package dev.sorcha.peer.node.store;

import dev.sorcha.peer.node.facts.LoggedEvent;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event log {@code events.db}: the newest {@value #KEPT} events, across restarts. Adding an
 * event never blocks. A thread of its own writes them without an fsync, because nothing promises
 * their durability.
 *
 * <p>The newest {@value #RECENT} events are also in memory, so that events remain visible while the
 * disk fails. If too many wait for the disk, further ones are kept only in memory.
 */
public final class EventFile implements AutoCloseable {

  /** The file's name in the data folder. */
  public static final String NAME = "events.db";

  /** Most events in the file. */
  static final int KEPT = 10_000;

  /** Limit for events in memory, and for those that wait for the disk. */
  public static final int RECENT = 2_048;

  /** Most pages of the file: 64 MiB, many times the size of ten thousand events. */
  private static final long PAGES = 16_384;

  private static final int LONGEST_VALUE = 1_000;
  private static final Duration GATHER = Duration.ofMillis(200);
  private static final Logger log = LoggerFactory.getLogger(EventFile.class);

  private static final String PRUNE =
      "DELETE FROM events WHERE sequence <="
          + " (SELECT sequence FROM events ORDER BY sequence DESC LIMIT 1 OFFSET "
          + KEPT
          + ")";

  private final Database database;
  private final HeldPlace place;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition added = lock.newCondition();
  private final ArrayDeque<LoggedEvent> recent = new ArrayDeque<>();
  private final ArrayDeque<LoggedEvent> unwritten = new ArrayDeque<>();
  private final Thread writer;
  private long last;
  private long firstOfLife;
  private boolean closed;
  private @Nullable Connection connection;
  private boolean failing;

  private EventFile(Database database, HeldPlace place) {
    this.database = database;
    this.place = place;
    this.writer = Thread.ofVirtual().name("events").unstarted(this::write);
  }

  /**
   * Opens the event log of a data folder. A file that cannot be used does not prevent the start:
   * events are then kept only in memory, and the log reports it.
   */
  public static EventFile open(Path dataDir) {
    EventFile file =
        new EventFile(
            new Database(dataDir.resolve(NAME), Schema.EVENTS, Database.Synchronous.NORMAL, PAGES),
            HeldPlace.ofFolder(dataDir));
    file.begin();
    file.writer.start();
    return file;
  }

  /**
   * Continues above all earlier sequences. Up to {@value #RECENT} of them may never have been
   * written.
   */
  private void begin() {
    try {
      Connection open = database.openWriter();
      connection = open;
      long stored = Sql.number(open, "SELECT max(sequence) FROM events");
      last = stored == 0 ? 0 : stored + RECENT;
    } catch (SQLException | StoreException e) {
      broken(e);
    }
    firstOfLife = last + 1;
  }

  /** Number of events that wait for the disk. */
  public int waiting() {
    lock.lock();
    try {
      return unwritten.size();
    } finally {
      lock.unlock();
    }
  }

  /** Adds an event with the next sequence. Never blocks for the disk. */
  public void add(
      Instant at, String code, String kind, String severity, Map<String, String> fields) {
    lock.lock();
    try {
      last++;
      LoggedEvent event =
          new LoggedEvent(last, at.toEpochMilli(), code, kind, severity, cut(fields));
      if (recent.size() == RECENT) {
        recent.removeFirst();
      }
      recent.addLast(event);
      if (unwritten.size() < RECENT) {
        unwritten.addLast(event);
      }
      added.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private static Map<String, String> cut(Map<String, String> fields) {
    Map<String, String> out = new LinkedHashMap<>();
    fields.forEach(
        (key, value) -> out.put(key, value.substring(0, Math.min(value.length(), LONGEST_VALUE))));
    return out;
  }

  /** The sequence of the newest event; 0 before the first. */
  public long last() {
    lock.lock();
    try {
      return last;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Events after a sequence, oldest first. Blocks for the disk if they are old.
   *
   * @param most at least 1
   */
  public List<LoggedEvent> after(long cursor, int most) {
    List<LoggedEvent> found = new ArrayList<>();
    long oldest = oldestInMemory();
    if (cursor < oldest - 1) {
      found.addAll(
          read(
              "SELECT * FROM events WHERE sequence > ? AND sequence < ? ORDER BY sequence LIMIT ?",
              cursor,
              oldest,
              most));
    }
    lock.lock();
    try {
      recent.stream()
          .filter(event -> event.sequence() > cursor && event.sequence() >= oldest)
          .limit(Math.max(0, most - found.size()))
          .forEach(found::add);
      return found;
    } finally {
      lock.unlock();
    }
  }

  /** The newest events before a sequence, oldest first. */
  public List<LoggedEvent> before(long sequence, int most) {
    List<LoggedEvent> found = new ArrayList<>();
    long oldest;
    lock.lock();
    try {
      oldest = oldestInMemory();
      for (LoggedEvent event : recent.reversed()) {
        if (event.sequence() < sequence && found.size() < most) {
          found.add(event);
        }
      }
    } finally {
      lock.unlock();
    }
    if (found.size() < most) {
      found.addAll(
          read(
              "SELECT * FROM events WHERE sequence > ? AND sequence < ? ORDER BY sequence DESC"
                  + " LIMIT ?",
              0,
              Math.min(oldest, sequence),
              most - found.size()));
    }
    return found.reversed();
  }

  private long oldestInMemory() {
    lock.lock();
    try {
      return recent.isEmpty() ? firstOfLife : recent.getFirst().sequence();
    } finally {
      lock.unlock();
    }
  }

  private List<LoggedEvent> read(String sql, long over, long under, int most) {
    List<LoggedEvent> found = new ArrayList<>();
    if (place.lost().isPresent()) {
      // The file at this path may belong to another node.
      return found;
    }
    try (Connection open = database.openReader();
        PreparedStatement select = open.prepareStatement(sql)) {
      select.setLong(1, over);
      select.setLong(2, under);
      select.setInt(3, most);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          found.add(
              new LoggedEvent(
                  row.getLong("sequence"),
                  row.getLong("at"),
                  String.valueOf(row.getString("code")),
                  String.valueOf(row.getString("kind")),
                  String.valueOf(row.getString("severity")),
                  EventFields.parse(String.valueOf(row.getString("fields")))));
        }
      }
    } catch (SQLException | StoreException unreadable) {
      // Events in memory are still returned; the writer reports problems of the file.
      log.debug("{} cannot be read: {}", database, unreadable.getMessage());
    }
    return found;
  }

  /**
   * Waits for an event after this sequence.
   *
   * @return whether there is one; false if the time ends or the log closes first
   */
  public boolean awaitAfter(long cursor, Duration patience) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      long nanos = patience.toNanos();
      while (last <= cursor && !closed && nanos > 0) {
        nanos = added.awaitNanos(nanos);
      }
      return last > cursor;
    } finally {
      lock.unlock();
    }
  }

  private void write() {
    try {
      while (true) {
        List<LoggedEvent> batch = nextBatch();
        if (batch.isEmpty()) {
          return;
        }
        commit(batch);
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    } finally {
      Database.close(connection);
    }
  }

  /**
   * Collects events for a moment; returns an empty batch when the log is closed and all is written.
   */
  private List<LoggedEvent> nextBatch() throws InterruptedException {
    lock.lock();
    try {
      while (unwritten.isEmpty() && !closed) {
        added.await();
      }
      for (long nanos = GATHER.toNanos(); nanos > 0 && !closed; ) {
        nanos = added.awaitNanos(nanos);
      }
      List<LoggedEvent> batch = List.copyOf(unwritten);
      unwritten.clear();
      return batch;
    } finally {
      lock.unlock();
    }
  }

  private void commit(List<LoggedEvent> batch) {
    try {
      Connection open = connection;
      if (open == null) {
        if (place.lost().isPresent()) {
          throw new StoreException("its folder was deleted or replaced");
        }
        open = database.openWriter();
        connection = open;
      }
      open.setAutoCommit(false);
      insert(open, batch);
      open.commit();
      if (failing) {
        failing = false;
        log.info("{} is written again", database);
      }
    } catch (SQLException | StoreException e) {
      broken(e);
    }
  }

  private static void insert(Connection open, List<LoggedEvent> batch) throws SQLException {
    Sql.updateEach(
        open,
        "INSERT OR REPLACE INTO events VALUES (?, ?, ?, ?, ?, ?)",
        batch,
        it ->
            List.of(
                it.sequence(),
                it.at(),
                it.code(),
                it.kind(),
                it.severity(),
                EventFields.text(it.fields())));
    Sql.execute(open, PRUNE);
  }

  private void broken(Exception e) {
    Database.close(connection);
    connection = null;
    if (!failing) {
      failing = true;
      log.warn(
          "cannot write {}: {}; the node keeps events only in memory and retries with each one:"
              + " check disk and permissions",
          database,
          e.getMessage());
    }
  }

  /** Writes the remaining events; takes at most three seconds. */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      added.signalAll();
    } finally {
      lock.unlock();
    }
    try {
      if (!writer.join(Duration.ofSeconds(3))) {
        writer.interrupt();
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
      writer.interrupt();
    }
  }
}
