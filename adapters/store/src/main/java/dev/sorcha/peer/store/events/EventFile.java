package dev.sorcha.peer.store.events;

import dev.sorcha.peer.base.facts.LoggedEvent;
import dev.sorcha.peer.base.facts.Resource;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.delivery.DeliveryRange;
import dev.sorcha.peer.store.disk.BadBlocks;
import dev.sorcha.peer.store.disk.DiskFiles;
import dev.sorcha.peer.store.sql.BestEffortFile;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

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

  /** The maximum number of events in the file. */
  static final int KEPT = 10_000;

  /** Limit for events in memory, and for those that wait for the disk. */
  static final int RECENT = 2_048;

  private static final int MAX_VALUE = 1_000;
  private static final Duration GATHER = Duration.ofMillis(200);
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);
  private static final Logger log = LoggerFactory.getLogger(EventFile.class);

  private static final String PRUNE =
      "DELETE FROM events WHERE sequence <="
          + " (SELECT sequence FROM events ORDER BY sequence DESC LIMIT 1 OFFSET ?)";

  private final Database database;
  private final BestEffortFile file;
  private final DeliveryRange deliveries = new DeliveryRange();
  private final ArrayDeque<LoggedEvent> recent = new ArrayDeque<>();
  private final BlockingQueue<LoggedEvent> unwritten = new ArrayBlockingQueue<>(RECENT);
  private final Thread writer = Thread.ofPlatform().daemon().name("events").unstarted(this::write);

  private EventFile(Database database) {
    this.database = database;
    this.file = new BestEffortFile(database, null);
  }

  /**
   * Opens the event log of a data folder. A file that cannot be used does not prevent the start:
   * events are then kept only in memory, and the log reports it.
   */
  public static EventFile open(Path dataDir) {
    Database database = Database.small(dataDir.resolve(NAME), Schema.EVENTS);
    replaceIfDamaged(database);
    EventFile events = new EventFile(database);
    // Continues above all earlier sequences, of which some may never have been written.
    String last = "SELECT max(sequence) + ? FROM events";
    events.file.commit(false, on -> events.deliveries.advanceTo(Sql.number(on, last, RECENT)));
    events.writer.start();
    return events;
  }

  private static void replaceIfDamaged(Database database) {
    Path file = database.file();
    try {
      if (Files.exists(file) && isDamaged(database)) {
        log.warn(
            "{} is damaged; it is kept as {}. The node begins a new history of events: check the"
                + " disk",
            file,
            Database.setAside(file));
      }
    } catch (IOException unusable) {
      // The first commit reports a file that cannot be used.
      log.debug("{} cannot be examined: {}", file, unusable.getMessage());
    }
  }

  private static boolean isDamaged(Database database) throws IOException {
    Path file = database.file();
    if (BadBlocks.existIn(file, 0, Long.MAX_VALUE)
        || BadBlocks.existIn(DiskFiles.beside(file, "-wal"), 0, Long.MAX_VALUE)) {
      return true;
    }
    try {
      DiskFiles.close(Database.openIntact(file, database));
      return false;
    } catch (StoreException unusable) {
      return Database.isDamage(unusable.getCause());
    }
  }

  /** The queue of events that wait for the disk. */
  public List<Resource> resources() {
    return List.of(new Resource("events", unwritten::size, RECENT));
  }

  /** Adds an event with the next sequence. Never blocks for the disk. */
  public synchronized void add(
      Instant at, String code, String kind, String severity, Map<String, String> fields) {
    Map<String, String> cut = new LinkedHashMap<>(fields);
    cut.replaceAll((_, value) -> value.substring(0, Math.min(value.length(), MAX_VALUE)));
    LoggedEvent event =
        new LoggedEvent(last() + 1, at.toEpochMilli(), code, kind, severity, cut, "");
    if (recent.size() == RECENT) {
      recent.removeFirst();
    }
    recent.addLast(event);
    var _ = unwritten.offer(event);
    deliveries.advanceTo(event.sequence());
  }

  /** The sequence of the newest event; 0 before the first. */
  public long last() {
    return deliveries.last();
  }

  /**
   * Events after a sequence, oldest first. Blocks for the disk if they are old.
   *
   * @param max at least 1
   */
  public List<LoggedEvent> after(long cursor, int max) {
    Recent now = recent();
    List<LoggedEvent> old =
        cursor < now.first() - 1 ? read(cursor, now.first(), "ASC", max) : List.of();
    Stream<LoggedEvent> fresh = now.events().stream().filter(it -> it.sequence() > cursor);
    return Stream.concat(old.stream(), fresh).limit(max).toList();
  }

  /** The newest events before a sequence, oldest first. */
  public List<LoggedEvent> before(long sequence, int max) {
    Recent now = recent();
    List<LoggedEvent> found = new ArrayList<>();
    now.events().reversed().stream()
        .filter(it -> it.sequence() < sequence)
        .limit(max)
        .forEach(found::add);
    if (found.size() < max) {
      found.addAll(read(0, Math.min(now.first(), sequence), "DESC", max - found.size()));
    }
    return found.reversed();
  }

  /** The events in memory: all from the sequence {@code first} on. */
  private record Recent(long first, List<LoggedEvent> events) {}

  private synchronized Recent recent() {
    return new Recent(last() + 1 - recent.size(), List.copyOf(recent));
  }

  private List<LoggedEvent> read(long over, long under, String order, int max) {
    if (file.isDisplaced()) {
      return List.of();
    }
    String select = "SELECT * FROM events WHERE sequence > ? AND sequence < ? ORDER BY sequence ";
    try (Connection on = database.openReader()) {
      return Sql.list(on, select + order + " LIMIT ?", EventFile::event, over, under, max);
    } catch (SQLException | StoreException unreadable) {
      // Events in memory are still returned; the writer reports problems of the file.
      log.debug("{} cannot be read: {}", database.file(), unreadable.getMessage());
      return List.of();
    }
  }

  private static LoggedEvent event(ResultSet row) throws SQLException {
    Map<String, String> fields = new LinkedHashMap<>();
    try {
      JsonMapper.shared()
          .readTree(row.getString(6))
          .forEachEntry((name, value) -> fields.put(name, value.asString("")));
    } catch (JacksonException notJson) {
      // Only a manual edit causes this. The event has no fields then.
    }
    return new LoggedEvent(
        row.getLong(1),
        row.getLong(2),
        row.getString(3),
        row.getString(4),
        row.getString(5),
        fields,
        "");
  }

  private static List<Object> values(LoggedEvent it) {
    String fields = JsonMapper.shared().writeValueAsString(it.fields());
    return List.of(it.sequence(), it.at(), it.code(), it.kind(), it.severity(), fields);
  }

  /**
   * Waits for an event after this sequence.
   *
   * @return whether there is one; false if the time ends or the log closes first
   */
  public boolean awaitAfter(long cursor, Duration timeout) throws InterruptedException {
    return deliveries.awaitAfter(cursor, timeout);
  }

  /** Writes events until the log is closed and none is left. */
  private void write() {
    try (file) {
      for (long seen = 0; deliveries.awaitAfter(seen, FOREVER); ) {
        // Collects events for a moment, unless the log closes.
        deliveries.awaitAfter(Long.MAX_VALUE, GATHER);
        seen = last();
        List<LoggedEvent> batch = new ArrayList<>();
        unwritten.drainTo(batch);
        file.commit(false, on -> insert(on, batch));
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  private static void insert(Connection on, List<LoggedEvent> batch) throws SQLException {
    Sql.updateEach(
        on, "INSERT OR REPLACE INTO events VALUES (?, ?, ?, ?, ?, ?)", batch, EventFile::values);
    Sql.update(on, PRUNE, KEPT);
  }

  /** Writes the remaining events; takes at most three seconds. */
  @Override
  public void close() {
    deliveries.close();
    try {
      writer.join(Duration.ofSeconds(3));
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
    writer.interrupt();
  }
}
