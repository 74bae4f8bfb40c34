package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.ValuesNode.OFFICE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.store.ReplayLimit;
import dev.sorcha.peer.store.sql.Sql;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shop has read a new price, which its disk then fails to save. */
final class FailingDiskTest {

  private static final TableId PRICES = new TableId("prices", OFFICE.id());

  /** Each commit fails with an overflow, until the table {@code freed} arrives. */
  private static final String FULL_DISK =
      """
      CREATE TRIGGER full_disk BEFORE INSERT ON progress
      WHEN NOT EXISTS (SELECT 1 FROM tables WHERE topic = 'freed')
      BEGIN SELECT abs(-9223372036854775807 - 1); END
      """;

  @AutoClose private final ValuesNode node;

  FailingDiskTest(@TempDir Path folder) throws Exception {
    node = new ValuesNode(folder);
    node.receive(OFFICE, "rates", 1, 0, "{'vat':'19'}");
    node.receive(OFFICE, "prices", 1, 0, "{'tea':'200'}");
    node.restartAfter(on -> Sql.execute(on, FULL_DISK));
    node.receive(OFFICE, "prices", 2, 1, "{'tea':'300'}");
    assertThat(node.shown(OFFICE, "prices")).isEqualTo("{'tea':'300'}");
  }

  @Test
  void theNewPriceStaysWhileCommitsFail() throws Exception {
    for (int i = 0; i < 3; i++) {
      node.pass(ReplayLimit.TIME);

      assertThat(node.values.facts().problem()).isNotEmpty();
      assertThat(node.values.started()).isDone();
      assertThat(node.shown(OFFICE, "prices")).isEqualTo("{'tea':'300'}");
    }

    node.receive(OFFICE, "freed", 1, 0, "{}");
    node.pass(ReplayLimit.TIME);

    assertThat(node.values.facts().problem()).isEmpty();
    assertThat(node.shown(OFFICE, "prices")).isEqualTo("{'tea':'300'}");
  }

  @Test
  void onlyATableThatCannotRegainItsValuesIsRefused() throws Exception {
    String etag = node.values.table(PRICES).orElseThrow().etag();
    node.failsReads = true;

    node.pass(ReplayLimit.TIME);

    assertThatThrownBy(() -> node.shown(OFFICE, "prices")).hasMessageContaining("older values");
    assertThatThrownBy(() -> node.values.read(PRICES, Entry.keyOf("tea")))
        .hasMessageContaining("older values");
    assertThatThrownBy(() -> node.values.readChanges(PRICES, etag, 100))
        .hasMessageContaining("older values");
    assertThat(node.values.table(PRICES).orElseThrow().etag()).isEqualTo(etag);
    assertThat(node.shown(OFFICE, "rates")).isEqualTo("{'vat':'19'}");

    node.failsReads = false;
    node.pass(ReplayLimit.TIME);
    assertThat(node.shown(OFFICE, "prices")).isEqualTo("{'tea':'300'}");
  }

  @Test
  void aStartShowsNoTableBeforeItHasAppliedTheStoredMessages() throws Exception {
    node.failsReads = true;

    node.restart("*");

    assertThatThrownBy(() -> node.shown(OFFICE, "prices")).hasMessageContaining("stored messages");
    node.failsReads = false;
    node.pass(ReplayLimit.TIME);
    assertThat(node.shown(OFFICE, "prices")).isEqualTo("{'tea':'300'}");
  }
}
