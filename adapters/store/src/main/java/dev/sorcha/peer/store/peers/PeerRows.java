package dev.sorcha.peer.store.peers;

import dev.sorcha.peer.core.boundary.StoredPeer;
import dev.sorcha.peer.core.boundary.StoredPeer.Standing;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.store.sql.Sql;
import dev.sorcha.peer.store.sql.StoredRow;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * The peer table on disk: the original services' {@code peers}, and {@code departed_peers} for
 * removed peers that are still retried. A peer is in only one of them.
 *
 * <p>If another program writes a row of {@code peers} with only the original columns, that peer
 * counts as unverified.
 */
final class PeerRows {

  /** The maximum number of rows that a start reads: ten times both tables of the core. */
  static final int MAX_ROWS = 20_000;

  /** Columns of both tables, in the order of the statements' parameters. */
  private static final String SHARED =
      "peer_id, address, port, supported_protocols, capabilities, first_hand, source, first_seen,"
          + " last_seen, reached_at, failure_count, is_bootstrap, rung";

  private static final String PUT =
      "INSERT OR REPLACE INTO peers ("
          + SHARED
          + ", tried, anchor) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";

  private static final String PUT_DEPARTED =
      "INSERT OR REPLACE INTO departed_peers ("
          + SHARED
          + ", next_try) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";

  static final String SELECT =
      "SELECT "
          + SHARED
          + ", tried, anchor, 0 AS departed, NULL AS next_try FROM peers UNION ALL SELECT "
          + SHARED
          + ", 0, 0, 1, next_try FROM departed_peers ORDER BY last_seen DESC, peer_id LIMIT "
          + MAX_ROWS;

  private PeerRows() {}

  /** Writes changed peers within the open transaction. */
  static void save(Connection open, List<PeerId> gone, List<StoredPeer> put) throws SQLException {
    // Deletes come first: a peer in both lists is stored.
    List<PeerId> all =
        Stream.concat(gone.stream(), put.stream().map(it -> it.info().id())).toList();
    for (String table : List.of("peers", "departed_peers")) {
      Sql.updateEach(
          open, "DELETE FROM " + table + " WHERE peer_id = ?", all, it -> List.of(it.hex()));
    }
    List<StoredPeer> live = put.stream().filter(it -> it.standing() != Standing.DEPARTED).toList();
    List<StoredPeer> departed =
        put.stream().filter(it -> it.standing() == Standing.DEPARTED).toList();
    Sql.updateEach(open, PUT, live, it -> values(it, it.standing() == Standing.TRIED, it.anchor()));
    Sql.updateEach(open, PUT_DEPARTED, departed, it -> values(it, it.nextTry()));
  }

  /** The values of {@link #SHARED}, and further ones. */
  private static List<Object> values(StoredPeer peer, Object... further) {
    PeerInfo info = peer.info();
    Stream<Object> shared =
        Stream.of(
            info.id().hex(),
            info.address().map(PeerColumns::ofHost).orElse(info.host()),
            info.port(),
            PeerColumns.ofTransports(info.transports()),
            PeerColumns.ofCapabilities(info.capabilities()),
            peer.firstHand(),
            peer.source(),
            peer.firstSeen(),
            // The original services' column does not accept NULL.
            peer.lastSeen().orElse(Instant.EPOCH),
            peer.reachedAt(),
            peer.failures(),
            peer.bootstrap(),
            peer.transport().map(Transport::wireName).orElse(""));
    return Stream.concat(shared, Stream.of(further)).toList();
  }

  /**
   * Reads a row of {@link #SELECT}.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  static StoredPeer read(StoredRow row) throws SQLException {
    String host = row.text("address");
    PeerInfo info =
        new PeerInfo(
            new PeerId(row.text("peer_id")),
            "",
            row.integer("port", 1, 65_535),
            PeerColumns.transports(row.optionalText("supported_protocols")),
            PeerColumns.capabilities(row.optionalText("capabilities")));
    return new StoredPeer(
        host.isBlank() ? info : info.at(PeerColumns.address(host, info.port())),
        standing(row),
        row.flag("first_hand"),
        row.text("source"),
        row.time("first_seen"),
        row.optionalTime("last_seen"),
        row.optionalTime("reached_at"),
        row.integer("failure_count", 0, Integer.MAX_VALUE),
        row.flag("is_bootstrap"),
        row.integer("anchor", 0, 4),
        row.optionalTime("next_try"),
        row.optionalText("rung").flatMap(Transport::ofWireName));
  }

  private static Standing standing(StoredRow row) throws SQLException {
    if (row.flag("departed")) {
      return Standing.DEPARTED;
    }
    return row.flag("tried") ? Standing.TRIED : Standing.NEW;
  }
}
