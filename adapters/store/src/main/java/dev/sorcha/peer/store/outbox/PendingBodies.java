package dev.sorcha.peer.store.outbox;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.log.SegmentEntry;
import dev.sorcha.peer.store.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.function.Predicate;

/** The transactions of the outbox and the dead letters, whose bodies outlive the pruning marks. */
public final class PendingBodies {

  private static final String IDS =
      "SELECT unhex(tx_hash) FROM transaction_queue WHERE unhex(tx_hash) IS NOT NULL"
          + " UNION SELECT hash FROM dead_letters";

  private PendingBodies() {}

  /** Returns a test for the records of these transactions. */
  public static Predicate<SegmentEntry> read(Connection on) throws SQLException {
    Set<TxId> ids = Set.copyOf(Sql.list(on, IDS, row -> TxId.ofDigest(row.getBytes(1))));
    return SpillRange.within(SpillRange.readAll(on)).or(entry -> ids.contains(entry.id()));
  }
}
