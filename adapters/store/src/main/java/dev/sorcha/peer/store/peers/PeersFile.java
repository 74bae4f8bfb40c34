package dev.sorcha.peer.store.peers;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.sql.BestEffortFile;
import dev.sorcha.peer.store.sql.Database;
import dev.sorcha.peer.store.sql.Schema;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.sql.StoredRow;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;
import tools.jackson.core.JacksonException;

/**
 * The file {@code peers.db}: the peer table, its key, the first keys of bootstrap nodes,
 * reputations and bans.
 *
 * <p>Bans and removals have an fsync if an operator waits for them. The node can learn everything
 * else again. So other changes are committed without an fsync, failed ones are dropped, unreadable
 * rows are skipped, and a damaged file is replaced at the start.
 */
public final class PeersFile {

  private static final Logger log = LoggerFactory.getLogger(PeersFile.class);

  /**
   * The contents at a start.
   *
   * @param peers at most {@value PeerRows#MAX_ROWS}, last seen first
   */
  public record Known(
      List<BootstrapNode> pins,
      List<StoredPeer> peers,
      Optional<Long> tableKey,
      List<Reputation> reputations) {

    /** The contents of a new file. */
    public static final Known NOBODY = new Known(List.of(), List.of(), Optional.empty(), List.of());
  }

  private PeersFile() {}

  /**
   * Opens the file, so that problems show at the start. A damaged file is kept as {@code
   * peers.db.corrupt-} with the time in Unix milliseconds, and replaced by a new one.
   *
   * @throws StoreException if the file belongs to another or a newer program, or is inaccessible
   */
  public static BestEffortFile open(Path file) throws StoreException {
    Database database = Database.small(file, Schema.PEERS);
    try {
      return new BestEffortFile(database, Database.openIntact(file, database));
    } catch (StoreException e) {
      // SQLITE_ERROR means that a table differs from this program's schema.
      if (!Database.isDamage(e.getCause())
          && Database.code(e.getCause()) != SQLiteErrorCode.SQLITE_ERROR) {
        throw e;
      }
      Path kept;
      try {
        kept = Database.setAside(file);
      } catch (IOException stuck) {
        throw new StoreException(
            file, "is damaged and cannot be moved away", stuck, "move it away");
      }
      log.warn(
          "{} is damaged ({}); it is kept as {}. The node starts a new file and learns peers and"
              + " keys of bootstrap nodes again: check the disk",
          file,
          StoreException.inOneLine(e.getCause()),
          kept);
      return new BestEffortFile(database, database.openWriter());
    }
  }

  public static void save(BestEffortFile file, Change.OfPeers change) {
    boolean flushes =
        change instanceof Change.Forget
            || (change instanceof Change.Reputations changed && ReputationRows.isAwaited(changed));
    file.commit(flushes, on -> write(on, change));
  }

  private static void write(Connection on, Change.OfPeers change) throws SQLException {
    switch (change) {
      case Change.Peers(var gone, var put) -> PeerRows.save(on, gone, put);
      case Change.Forget(var peer) -> {
        PeerRows.save(on, List.of(peer), List.of());
        Sql.update(on, "DELETE FROM bootstrap_pins WHERE peer_id = ?", peer.hex());
      }
      case Change.Reputations changed -> ReputationRows.save(on, changed);
      case Change.TableKey(var key) ->
          Sql.update(on, "INSERT OR REPLACE INTO table_key (id, secret) VALUES (1, ?)", key);
      case Change.Pin(var at, var id) ->
          Sql.update(
              on,
              "INSERT OR REPLACE INTO bootstrap_pins VALUES (?, ?, ?)",
              PeerColumns.ofHost(at),
              at.port(),
              id.hex());
    }
  }

  /** Reads the file; {@link #open} must have opened it before. */
  public static Known load(Path file) {
    List<String> faults = new ArrayList<>();
    try (Connection on = Database.small(file, Schema.PEERS).openReader()) {
      Known known =
          new Known(
              read(on, "SELECT * FROM bootstrap_pins ORDER BY host, port", PeersFile::pin, faults),
              read(on, PeerRows.SELECT, PeerRows::read, faults),
              Sql.first(on, "SELECT secret FROM table_key", row -> row.getLong(1)),
              read(on, ReputationRows.SELECT, ReputationRows::read, faults));
      if (!faults.isEmpty()) {
        int rows = known.pins().size() + known.peers().size() + known.reputations().size();
        log.warn(
            "{}: {} of {} rows cannot be read and are skipped; first reason: {}",
            file,
            faults.size(),
            faults.size() + rows,
            faults.getFirst());
      }
      return known;
    } catch (SQLException | StoreException e) {
      log.error(
          "cannot read {}: {}; the node starts without known peers: check the disk",
          file,
          e.getMessage());
      return Known.NOBODY;
    }
  }

  private interface Parser<T> {
    T parse(StoredRow row) throws SQLException;
  }

  private static <T> List<T> read(
      Connection on, String select, Parser<T> parser, List<String> faults) throws SQLException {
    List<T> values = new ArrayList<>();
    Sql.each(
        on,
        select,
        row -> {
          try {
            values.add(parser.parse(new StoredRow(row)));
          } catch (IllegalArgumentException | JacksonException damaged) {
            faults.add(StoreException.inOneLine(damaged.getMessage()));
          }
        });
    return values;
  }

  private static BootstrapNode pin(StoredRow row) throws SQLException {
    return new BootstrapNode(
        PeerColumns.address(row.text("host"), row.integer("port", 1, 65_535)),
        Optional.of(new PeerId(row.text("peer_id"))));
  }
}
