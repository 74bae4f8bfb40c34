package dev.sorcha.peer.node.topics.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.sql.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.ProgressHandler;

/** Tests what the query for hints selects, and what it costs. */
final class HintRowsTest {
  private static final PeerId HUB = new PeerId("a".repeat(64));
  private static final PeerId SHIP = new PeerId("b".repeat(64));

  private final Connection connection;
  @AutoClose private final IndexConnection on;
  private long last;
  private int steps;

  HintRowsTest(@TempDir Path folder) throws StoreException, SQLException {
    connection =
        new Database(folder.resolve("topics.db"), IndexSchema.SCHEMA, 1 << 20).openWriter();
    on = new IndexConnection(connection);
    on.execute("BEGIN");
  }

  @Test
  void selectsOnlySmallPermittedEnvelopesOfOtherMembers() throws SQLException {
    add("alarm.fire", HUB, PriorityTopics.MAX_ENVELOPE_BYTES, 1);
    add("alarm.fire", HUB, PriorityTopics.MAX_ENVELOPE_BYTES + 1, 1);
    add("alarm.fire", SHIP, 1, 1);
    add("?alarm.fire", HUB, 1, 1);
    add("data", HUB, 1, 1);
    add("alarm.door", HUB, 1, 1);

    assertThat(positionsFor("*")).containsExactly(1L, 6L);
    assertThat(positionsFor("alarm.door", "data")).containsExactly(6L);
  }

  @Test
  void historyOfOtherTopicsAndLaterAlarmsCostNoDatabaseSteps() throws SQLException {
    add("data", HUB, 1, 10_000);
    add("alarm.fire", HUB, 1, 2_000);
    ProgressHandler.setHandler(
        connection,
        1,
        new ProgressHandler() {
          @Override
          protected int progress() {
            steps++;
            return 0;
          }
        });

    assertThat(positionsFor("*")).containsExactly(10_001L, 10_002L, 10_003L);
    assertThat(steps).isBetween(1, 1_000);
  }

  private void add(String listing, PeerId origin, int size, int count) throws SQLException {
    on.update(
        """
        WITH n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i < ?)
        INSERT INTO entries (last, count, listing, origin, epoch, first_number, kind, sequence,
          needs_from, hash, identity, size, received_at, short_identity, earlier)
        SELECT i, 1, ?, unhex(?), 1, i, 'NEXT', i, i, zeroblob(32), zeroblob(32), ?, i, i, 0 FROM n
        """,
        last + 1,
        last + count,
        listing,
        origin.hex(),
        size);
    last += count;
    on.update(
        "INSERT OR REPLACE INTO listings (listing, total, last) VALUES (?, 1, ?)", listing, last);
  }

  private List<Long> positionsFor(String... rights) throws SQLException {
    var range = new HintRows.Range(List.of(rights), SHIP, 0, 0, 0);
    return HintRows.select(on, new PriorityTopics(List.of("alarm.*")), range, last, 3).stream()
        .map(IndexEntry::last)
        .toList();
  }
}
