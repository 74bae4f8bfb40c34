package dev.sorcha.peer.node.store;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** The first keys that answered at bootstrap addresses: the table {@code bootstrap_pins}. */
final class PinRows {

  private PinRows() {}

  /** Stores a pin, which the core has chosen. */
  static void save(Connection open, Change.Pin pin) throws SQLException {
    Sql.update(
        open,
        "INSERT OR REPLACE INTO bootstrap_pins (host, port, peer_id) VALUES (?, ?, ?)",
        pin.address().host(),
        pin.address().port(),
        pin.id().hex());
  }

  static final String SELECT = "SELECT host, port, peer_id FROM bootstrap_pins ORDER BY host, port";

  static BootstrapNode read(StoredRow row) throws SQLException {
    return new BootstrapNode(
        new PeerAddress(row.text("host"), row.integer("port", 1, 65_535)),
        Optional.of(new PeerId(row.text("peer_id"))));
  }
}
