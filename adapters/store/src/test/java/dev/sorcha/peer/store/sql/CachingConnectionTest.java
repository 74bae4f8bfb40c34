package dev.sorcha.peer.store.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CachingConnectionTest {
  private static final String ALL = "SELECT * FROM numbers";

  @AutoClose private final Connection on;

  CachingConnectionTest(@TempDir Path folder) throws SQLException {
    on = Database.connect(folder.resolve("test.db"), false);
    Sql.execute(on, "CREATE TABLE numbers (n); INSERT INTO numbers VALUES (1), (2)");
  }

  @Test
  void statementIsPreparedOnceAndClosedWhenOthersDisplaceIt() throws SQLException {
    PreparedStatement first = Sql.withStatement(on, ALL, it -> it);
    PreparedStatement second = Sql.withStatement(on, ALL, it -> it);
    assertThat(second).isSameAs(first);

    for (int i = 0; i < CachingConnection.MAX_STATEMENTS; i++) {
      assertThat(Sql.number(on, "SELECT " + i)).isEqualTo(i);
    }

    assertThat(first.isClosed()).isTrue();
  }

  @Test
  void queryCanRunAgainWhileItsRowsAreRead() throws SQLException {
    assertThat(Sql.number(on, ALL)).isEqualTo(1);

    assertThat(Sql.list(on, ALL, row -> Sql.number(on, ALL) + row.getLong(1)))
        .containsExactly(2L, 3L);
  }

  @Test
  void statementWorksAgainAfterItHasFailed() throws SQLException {
    assertThatThrownBy(() -> Sql.number(on, "SELECT abs(?)", Long.MIN_VALUE))
        .hasMessageContaining("integer overflow");

    assertThat(Sql.number(on, "SELECT abs(?)", -3)).isEqualTo(3);
  }

  @Test
  void querySeesAColumnThatAMigrationHasAdded() throws SQLException {
    assertThat(Sql.list(on, ALL + " WHERE n = ?", row -> row.getLong("n"), 0)).isEmpty();

    Sql.execute(on, "ALTER TABLE numbers ADD COLUMN added DEFAULT 7");

    assertThat(Sql.list(on, ALL + " WHERE n = ?", row -> row.getLong("added"), 1))
        .containsExactly(7L);
  }
}
