package dev.sorcha.peer.topics.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PriorityTopics;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.order.KeyStatus;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the query for hints selects. {@link QueryCostTest} has what it costs. */
final class HintRowsTest {
  private static final int HUB = 0;
  private static final int SHIP = 1;

  @AutoClose private final IndexFixture it;

  HintRowsTest(@TempDir Path folder) throws StoreException {
    it = new IndexFixture(folder);
  }

  @Test
  void selectsOnlySmallPermittedEnvelopesOfOtherMembers() throws StoreException {
    it.add("alarm.fire", HUB, 1, KeyStatus.VALID, PriorityTopics.MAX_ENVELOPE_BYTES);
    it.add("alarm.fire", HUB, 1, KeyStatus.VALID, PriorityTopics.MAX_ENVELOPE_BYTES + 1);
    it.add("alarm.fire", SHIP, 1);
    it.add("?alarm.fire", HUB, 1);
    it.add("data", HUB, 1);
    it.add("alarm.door", HUB, 1);

    assertThat(positionsFor("*")).containsExactly(1L, 6L);
    assertThat(positionsFor("alarm.*")).containsExactly(1L, 6L);
    assertThat(positionsFor("alarm.door", "data")).containsExactly(6L);
    assertThat(positionsFor("data")).isEmpty();
  }

  private List<Long> positionsFor(String... rights) throws StoreException {
    var range = new HintRows.Range(List.of(rights), IndexFixture.origin(SHIP), 0, 0, 0);
    return new HintRows(it.file, new PriorityTopics(List.of("alarm.*")))
        .first(range, it.last, 3).stream().map(IndexEntry::last).toList();
  }
}
