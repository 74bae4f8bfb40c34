package dev.sorcha.peer.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.support.TestKeys;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.indexing.IndexLimits;
import dev.sorcha.peer.topics.order.KeyStatus;
import dev.sorcha.peer.topics.order.KeyValidity;
import dev.sorcha.peer.topics.order.Origin;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The index selects by signer. Each test has an unfiltered reader as its control. */
final class OriginFilterTest {
  @AutoClose private final IndexedNode node;

  OriginFilterTest(@TempDir Path folder) throws StoreException {
    node = new IndexedNode(folder, new IndexLimits(3, EnvelopeCopies.MAX_BYTES));
  }

  private void arrive(EnvelopeSigner signer, int first, int last) {
    for (int number = first; number <= last; number++) {
      node.store(signer, node.header("stock", 1, number, 0, 0));
    }
    node.work();
  }

  private List<Long> positions(String selection) throws StoreException {
    List<Long> positions = new ArrayList<>();
    for (long cursor = 0; cursor < node.index().last(); ) {
      TopicIndex.Page page = node.index().read(MessageSelection.parse(selection), cursor);
      page.entries().forEach(entry -> positions.add(entry.last()));
      cursor = page.scannedThrough();
    }
    return positions;
  }

  private TopicBacklog backlog(String selection, long cursor) throws StoreException {
    return node.index().backlog(selection, MessageSelection.parse(selection), cursor);
  }

  /** Changes the file of the stopped node. */
  private int update(String sql) throws SQLException {
    try (var connection =
            DriverManager.getConnection("jdbc:sqlite:" + node.folder.resolve(FileNames.TOPICS));
        var statement = connection.createStatement()) {
      return statement.executeUpdate(sql);
    }
  }

  /** The old key signs positions 1 and 3, and is retired between them. */
  private void changeKey() {
    PeerId id = IndexedNode.MILL.id();
    arrive(IndexedNode.MILL, 1, 1);
    node.members.put(
        id,
        new Origin(id, "mill", Origin.Standing.MEMBER, true)
            .with(KeyValidity.VALID.then(1, KeyStatus.RETIRED)));
    node.members.put(
        IndexedNode.NEW_KEY.id(), new Origin(id, "mill", Origin.Standing.MEMBER, true, 1));
    node.arrive(IndexedNode.NEW_KEY, node.header("stock", 2, 1, 1, 1));
    arrive(IndexedNode.MILL, 2, 2);
  }

  @Test
  void foreignMessagesAreNeitherReadNorCountedNorHeld() throws Exception {
    assertThat(backlog("stock,origin:mill", 0).messages()).isZero();
    arrive(IndexedNode.SELF, 1, 70);
    arrive(IndexedNode.MILL, 1, 1);
    arrive(IndexedNode.SELF, 71, 72);

    for (String source : List.of("memory", "disk")) {
      assertThat(positions("stock")).as(source).hasSize(73);
      assertThat(positions("stock,origin:mill")).containsExactly(71L);
      assertThat(positions("*,origin:" + IndexedNode.MILL.id().hex())).containsExactly(71L);
      assertThat(positions("stock,origin:nobody")).isEmpty();
      assertThat(backlog("stock,origin:mill", 0).messages()).isOne();
      assertThat(backlog("stock,origin:mill", 71).needsFrom()).isEqualTo(Long.MAX_VALUE);
      assertThat(backlog("stock", 71).needsFrom()).isEqualTo(72);
      assertThat(node.index().cursorBeforeLast(MessageSelection.parse("stock,origin:mill"), 1))
          .isEqualTo(70);
      node.restart();
    }
  }

  @Test
  void pruningIsALossOnlyForThoseWhoTrustTheSigner() throws Exception {
    changeKey();
    arrive(IndexedNode.SELF, 1, 3);
    node.pruneThrough(6);

    assertThat(backlog("stock", 0).prunedThrough()).isEqualTo(6);
    assertThat(backlog("stock,origin:mill", 0).prunedThrough()).isEqualTo(3);
    assertThat(backlog("stock,origin:mill,key:valid", 0).prunedThrough()).isEqualTo(2);
    node.stop();
    assertThat(update("UPDATE pruned SET last = last")).as("one row for each signer").isEqualTo(3);
    node.start();
  }

  @Test
  void lossInAForgottenStrandCountsForEveryReaderOfItsTopic() throws Exception {
    arrive(IndexedNode.SELF, 1, 1);
    arrive(IndexedNode.MILL, 1, 1);
    node.pruneThrough(2);
    node.store("a", "1:1");
    node.store("b", "1:1");
    node.work();

    assertThat(backlog("stock,origin:mill", 1).prunedThrough()).isEqualTo(2);
    assertThat(backlog("stock,origin:self", 1).prunedThrough()).isEqualTo(2);
  }

  @Test
  void retiredKeyIsLeftOutAlsoInAnIndexOfVersion1() throws Exception {
    changeKey();
    assertThat(positions("stock,origin:" + IndexedNode.NEW_KEY.id().hex()))
        .containsExactly(1L, 2L, 3L);
    assertThat(positions("stock,key:valid")).containsExactly(1L, 2L);
    arrive(new EnvelopeSigner(TestKeys.pair("stranger"), new KnownSignatures()), 1, 1);
    arrive(IndexedNode.SELF, 1, 1);

    node.stop();
    update("UPDATE entries SET key_status = 'VALID', checksum = NULL");
    update("UPDATE key_backfill SET through = 5");
    node.start();
    assertThat(positions("?stock,key:valid")).containsExactly(1L, 2L, 5L);
    assertThat(node.index().read(IndexedNode.ALL, 0).entries())
        .map(entry -> entry.keyStatus().word())
        .containsExactly("valid", "valid", "retired", "unknown", "valid");
  }

  @Test
  void messageThatPrecedesItsAdmissionReachesAFilteredReaderAfterIt() throws Exception {
    PeerId id = IndexedNode.NEW_KEY.id();
    arrive(IndexedNode.NEW_KEY, 1, 1);
    assertThat(positions("?stock,key:valid")).isEmpty();

    node.members.put(id, new Origin(id, "north", Origin.Standing.MEMBER, true));
    node.pass(2);
    assertThat(positions("stock,origin:north,key:valid")).containsExactly(2L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"origin:mill", "a,origin:", "a,origin:m'x", "a,key:any", "a,from:mill"})
  void malformedFilterIsRefused(String text) {
    assertThatThrownBy(() -> MessageSelection.parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"key:valid | name a topic", "a,key:retired | expected: key:valid"})
  void errorNamesTheMistakeInACondition(String text, String error) {
    assertThatThrownBy(() -> MessageSelection.parse(text)).hasMessageContaining(error);
  }
}
