package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Reputation;
import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.model.BootstrapNode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contents of {@code peers.db} at a start. Unreadable rows are skipped, and the log reports
 * their number, because a node can start without them.
 *
 * @param peers at most {@value PeerRows#MOST_ROWS}, last seen first
 */
record KnownPeers(
    List<BootstrapNode> pins,
    List<StoredPeer> peers,
    Optional<Long> tableKey,
    List<Reputation> reputations) {

  private static final Logger log = LoggerFactory.getLogger(KnownPeers.class);
  private static final KnownPeers NOBODY =
      new KnownPeers(List.of(), List.of(), Optional.empty(), List.of());

  /** Reads the file; {@link PeersFile#open} must have opened it before. */
  static KnownPeers load(Database file) {
    try (Connection open = file.openReader()) {
      Rows rows = new Rows(open);
      KnownPeers known =
          new KnownPeers(
              rows.read(PinRows.SELECT, PinRows::read),
              rows.read(PeerRows.SELECT, PeerRows::read),
              Sql.first(open, "SELECT secret FROM table_key", row -> row.getLong(1)),
              rows.read(ReputationRows.SELECT, ReputationRows::read));
      if (rows.unreadable > 0) {
        log.warn(
            "{}: {} of {} rows cannot be read and are skipped; first reason: {}",
            file,
            rows.unreadable,
            rows.read,
            rows.firstReason);
      }
      return known;
    } catch (SQLException | StoreException e) {
      log.error(
          "cannot read {}: {}; the node starts without known peers: check the disk",
          file,
          e.getMessage());
      return NOBODY;
    }
  }

  private interface Parser<T> {
    T parse(StoredRow row) throws SQLException;
  }

  /** Reads rows, and counts unreadable ones. */
  private static final class Rows {
    private final Connection open;
    private int read;
    private int unreadable;
    private String firstReason = "";

    Rows(Connection open) {
      this.open = open;
    }

    <T> List<T> read(String select, Parser<T> parser) throws SQLException {
      List<T> values = new ArrayList<>();
      try (Statement statement = open.createStatement();
          ResultSet row = statement.executeQuery(select)) {
        StoredRow current = new StoredRow(row);
        while (row.next()) {
          read++;
          try {
            values.add(parser.parse(current));
          } catch (IllegalArgumentException damaged) {
            unreadable++;
            firstReason = unreadable == 1 ? String.valueOf(damaged.getMessage()) : firstReason;
          }
        }
      }
      return values;
    }
  }
}
