package dev.sorcha.peer.node.store.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.store.sql.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit of the table of displaced IDs. */
final class DisplacedIdsTest {

  @TempDir Path folder;

  private static List<TxId> ids(long... numbers) {
    return LongStream.of(numbers).mapToObj(number -> new TxId(number, 0, 0, 0)).toList();
  }

  @Test
  void fullTableDropsTheIdsThatWereAddedFirst() throws Exception {
    try (Connection on = Database.ofQueue(folder.resolve("queue.db")).openWriter()) {
      DisplacedIds displaced = new DisplacedIds(3);
      displaced.add(on, ids(1, 2, 3));
      displaced.add(on, ids(1, 4));

      assertThat(DisplacedIds.unknown(on, ids(1, 2, 3, 4, 5))).isEqualTo(ids(2, 5));
    }
  }
}
