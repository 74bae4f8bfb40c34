package dev.sorcha.peer.node.topics.index;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.facts.Gap;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.disk.DiskFiles;
import dev.sorcha.peer.node.store.disk.FileIdentity;
import dev.sorcha.peer.node.store.disk.FileNames;
import dev.sorcha.peer.node.store.sql.Database;
import dev.sorcha.peer.node.store.sql.Sql;
import dev.sorcha.peer.node.topics.order.OriginStream;
import dev.sorcha.peer.node.topics.order.StreamKey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/**
 * The connection to {@code topics.db}, which threads use in turn. Commits do not wait for an fsync:
 * what a power cut takes is indexed again.
 */
public final class IndexFile implements AutoCloseable {

  /** 64 GiB, which is far more than the index of a full log takes. */
  private static final long MAX_PAGES = 1 << 24;

  private final Database database;
  private final FileIdentity folder;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Connection connection;
  private boolean isClosed;
  private volatile boolean isDamaged;

  /** What a start finds. */
  public record Saved(IndexProgress progress, Map<StreamKey, OriginStream> streams) {}

  public IndexFile(Path dataDir) {
    this.database = new Database(dataDir.resolve(FileNames.TOPICS), IndexRows.SCHEMA, MAX_PAGES);
    this.folder = FileIdentity.ofFolder(dataDir);
  }

  <T> T query(Sql.Query<T> query) throws StoreException {
    lock.lock();
    try {
      if (connection == null) {
        if (isClosed || folder.lost().isPresent()) {
          throw new StoreException("the topic index is closed, or its folder was replaced");
        }
        connection = database.openWriter();
      }
      return query.on(connection);
    } catch (StoreException unopened) {
      isDamaged |= Database.isDamage(unopened.getCause());
      throw unopened;
    } catch (SQLException | RuntimeException failure) {
      // SQLite has no checksums, so damage may also show as a row that makes no sense.
      isDamaged |=
          failure instanceof RuntimeException
              || Database.isDamage(failure)
              || Database.code(failure) == SQLiteErrorCode.SQLITE_CONSTRAINT;
      disconnect();
      throw new StoreException(
          database.file() + " cannot be used: " + failure.getMessage(), failure);
    } finally {
      lock.unlock();
    }
  }

  void commit(Sql.Work work) throws StoreException {
    query(on -> {
      Sql.commit(on, false, work);
      return true;
    });
  }

  /** Whether a statement has failed in a way that only {@link #delete} cures. */
  public boolean isDamaged() {
    return isDamaged;
  }

  /** Deletes the file. The next statement creates an empty one. */
  void delete() throws IOException {
    lock.lock();
    try {
      disconnect();
      if (folder.lost().isEmpty()) {
        Database.delete(database.file());
      }
      isDamaged = false;
    } finally {
      lock.unlock();
    }
  }

  /** Reads the state of the last commit; empty for a new file. */
  public Optional<Saved> load() throws StoreException {
    return query(on -> {
      List<Gap> notices =
          Sql.list(
              on,
              "SELECT * FROM notices ORDER BY position",
              row ->
                  new Gap(row.getLong(1) - 1, row.getLong(1), Gap.Cause.valueOf(row.getString(2))));
      Map<StreamKey, OriginStream> streams = new LinkedHashMap<>();
      Sql.each(
          on,
          "SELECT * FROM streams ORDER BY rowid",
          row ->
              streams.put(
                  new StreamKey(
                      new PeerId(row.getString(1)),
                      MessageSelection.topicOf(row.getString(2)),
                      !MessageSelection.isOfStrangers(row.getString(2))),
                  decode(row.getBytes(3))));
      return Sql.first(
          on,
          "SELECT * FROM progress",
          row ->
              new Saved(
                  new IndexProgress(row.getLong(1), row.getLong(2), row.getLong(3), notices),
                  streams));
    });
  }

  static void write(Connection on, IndexProgress progress, Map<StreamKey, Optional<byte[]>> streams)
      throws SQLException {
    Sql.execute(on, "DELETE FROM progress; DELETE FROM notices");
    Sql.update(
        on,
        "INSERT INTO progress VALUES (?, ?, ?)",
        progress.indexedThrough(),
        progress.gapsThrough(),
        progress.knownSince());
    Sql.updateEach(
        on,
        "INSERT INTO notices VALUES (?, ?)",
        progress.notices(),
        gap -> List.of(gap.through(), gap.cause().name()));
    for (Map.Entry<StreamKey, Optional<byte[]>> stream : streams.entrySet()) {
      String origin = stream.getKey().origin().hex();
      String listing =
          MessageSelection.listing(stream.getKey().topic(), stream.getKey().isTrusted());
      if (stream.getValue().isPresent()) {
        Sql.update(on, "REPLACE INTO streams VALUES (?, ?, ?)", origin, listing, stream.getValue());
      } else {
        Sql.update(on, "DELETE FROM streams WHERE origin = ? AND listing = ?", origin, listing);
      }
    }
  }

  static byte[] encode(OriginStream stream) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      stream.writeTo(new DataOutputStream(bytes));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  private static OriginStream decode(byte[] state) {
    try {
      return OriginStream.readFrom(new DataInputStream(new ByteArrayInputStream(state)));
    } catch (IOException cutOff) {
      throw new UncheckedIOException(cutOff);
    }
  }

  private void disconnect() {
    DiskFiles.close(connection);
    connection = null;
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      disconnect();
    } finally {
      lock.unlock();
    }
  }
}
