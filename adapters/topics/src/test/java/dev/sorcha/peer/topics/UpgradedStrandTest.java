package dev.sorcha.peer.topics;

import static dev.sorcha.peer.topics.IndexedNode.MILL;
import static dev.sorcha.peer.topics.IndexedNode.NEW_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Version 1 of the index did not save which of a member's keys had signed the newest message. */
final class UpgradedStrandTest {
  @AutoClose private final IndexedNode node;

  UpgradedStrandTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, new IndexLimits(3, EnvelopeCopies.MAX_BYTES));
  }

  /** Retires the mill's first key between the times of the epochs 1 and 2. */
  private void retire(Origin.Standing standing) {
    var end = new KeyValidity.Transition(1, node.born + 1_500, KeyStatus.RETIRED);
    node.members.put(
        MILL.id(),
        new Origin(MILL.id(), "mill", standing, true)
            .with(new KeyValidity(KeyStatus.VALID, List.of(end))));
    node.members.put(NEW_KEY.id(), new Origin(MILL.id(), "mill", standing, true, 1));
  }

  /** Restarts without the fields that versions after 0.2.0 append to the state of a strand. */
  private void upgrade() throws SQLException {
    node.stop();
    try (var connection =
            DriverManager.getConnection("jdbc:sqlite:" + node.folder.resolve(FileNames.TOPICS));
        var statement = connection.createStatement()) {
      statement.executeUpdate(
          "UPDATE streams SET state = substr(state, 1, length(state) - 41), checksum = NULL");
    }
    node.start();
  }

  @Test
  void retiredKeyThatPublishesFirstCannotDisturbItsSuccessor() throws Exception {
    node.arrive("1:1");
    retire(Origin.Standing.MEMBER);
    node.arrive(NEW_KEY, node.header("stock", 2, 1, 1, 1));
    upgrade();

    node.arrive(MILL, node.header("stock", 9, 1, 0, 0));
    node.arrive(MILL, node.header("stock", 2, 2, 1, 1));
    node.restart();
    node.arrive(NEW_KEY, node.header("stock", 2, 2, 1, 1));
    assertThat(node.delivered()).containsExactly("1:1", "2:1", "9:1 late", "2:2 late", "2:2");
  }

  @Test
  void retiredKeyStaysInOrderUntilItsSuccessorPublishes() throws Exception {
    node.arrive("1:1");
    retire(Origin.Standing.MEMBER);
    upgrade();

    node.arrive("1:2 2:1 2:2");
    assertThat(node.delivered()).containsExactly("1:1", "1:2", "2:1", "2:2");
  }

  @Test
  void removedMemberStaysInOrder() throws Exception {
    node.arrive("1:1 1:2 2:1");
    retire(Origin.Standing.REMOVED);
    upgrade();

    node.arrive("2:2");
    assertThat(node.delivered()).containsExactly("1:1", "1:2", "2:1", "2:2");
  }
}
