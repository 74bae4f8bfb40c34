package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.Samples.entries;
import static dev.sorcha.peer.values.ValuesNode.OFFICE;
import static dev.sorcha.peer.values.ValuesNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the room for tables is shared, and how dropping a table frees it. */
final class TableRoomTest {

  private static final String TOPIC = "prices";
  private static final EnvelopeSigner SHOP = ValuesNode.signer("shop");

  @AutoClose private final ValuesNode node;

  TableRoomTest(@TempDir Path folder) throws Exception {
    node = new ValuesNode(folder);
    node.admitLeaf(SHOP, "*");
  }

  private Write.Result write(boolean replaces, String json) {
    return node.write(new Write(TOPIC, replaces, entries(json), 0, false, "till")).resultNow();
  }

  @Test
  void fullCommonRoomLeavesEachOriginItsShareAndTheNodeItsOwnTables() throws Exception {
    for (int i = 0; i < 8; i++) {
      node.occupy(ValuesNode.signer("leaf" + i), "cache", Room.COMMON_COPY_BYTES / 8);
    }

    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");
    node.receive(SHOP, TOPIC, 1, 0, "{'a':'1'}");
    node.occupy(OFFICE, "cache", Room.LEAF_SHARE_BYTES);
    node.occupy(SHOP, "cache", Room.LEAF_SHARE_BYTES);
    node.receive(OFFICE, TOPIC, 2, 1, "{'b':'2'}");
    node.receive(SHOP, TOPIC, 2, 1, "{'b':'2'}");

    assertThat(write(true, "{'a':'1'}")).isInstanceOf(Write.Done.class);
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1','b':'2'}");
    assertThat(node.shown(SHOP, TOPIC)).isEqualTo("{'a':'1'} incomplete");
  }

  @Test
  void eachLimitAllowsItsValueAndRefusesOneMore() {
    long common = Room.ORIGIN.common();
    long share = Room.ORIGIN.share();
    for (Map<String, Long> used :
        List.of(
            Map.of("till", common - 1),
            Map.of("till", share - 1, "cache", common),
            Map.of("cache", Room.ORIGIN.max() - 1))) {
      assertThat(Room.ownExcess(used, "till", 1)).isEmpty();
      assertThat(Room.ownExcess(used, "till", 2)).isPresent();
    }
    for (var used :
        List.of(
            new Room.Copies(Room.ORIGIN.max() - 1, 0),
            new Room.Copies(Room.LEAF_SHARE_BYTES, Room.COMMON_COPY_BYTES - 1),
            new Room.Copies(Room.LEAF_SHARE_BYTES - 1, Room.COMMON_COPY_BYTES),
            new Room.Copies(0, Room.MAX_COPY_BYTES - 1))) {
      assertThat(Room.copyExcess(used, true, 1)).isEmpty();
      assertThat(Room.copyExcess(used, true, 2)).isPresent();
    }
  }

  @Test
  void anOwnerDropsItsTableWithALastSnapshotAndCanCreateItAgain() throws Exception {
    write(true, "{'a':'1'}");

    assertThat(((Write.Done) node.drop(SELF, TOPIC)).isPublished()).isTrue();
    assertThat(node.lastHeaders).isEqualTo(TableMessage.DROPPING);
    node.restart(TOPIC);
    node.pass(ValuesNode.REPEAT);

    assertThat(node.published).hasSize(2);
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("unknown");
    assertThat(node.values.facts()).isEqualTo(Values.Facts.NONE);
    assertThat(write(false, "{'a':'2'}")).isEqualTo(new Write.NotOwner(false));
    assertThat(node.drop(SELF, TOPIC)).isEqualTo(new Write.NotOwner(false));

    write(true, "{'b':'2'}");
    write(false, "{'c':'3'}");
    assertThat(node.shown(SELF, TOPIC)).isEqualTo("{'b':'2','c':'3'}");
  }

  @Test
  void droppingFreesRoomEvenInATopicThatTheNodeNoLongerKeeps() throws Exception {
    node.occupy(SELF, "cache", Room.ORIGIN.max());
    node.restart(TOPIC);
    assertThat(write(true, "{}")).isInstanceOf(Write.TooLarge.class);

    node.drop(SELF, "cache");

    assertThat(write(true, "{}")).isInstanceOf(Write.Done.class);
  }

  @Test
  void aLeafThatHasLostItsRightDropsItsTableLocally() throws Exception {
    write(true, "{'a':'1'}");
    node.admitLeaf(SELF, "stock");

    assertThat(((Write.Done) node.drop(SELF, TOPIC)).isPublished()).isFalse();

    assertThat(node.shown(SELF, TOPIC)).isEqualTo("unknown");
    assertThat(node.values.facts()).isEqualTo(Values.Facts.NONE);
  }

  @Test
  void aReaderFollowsTheOwnersDropAndIgnoresALateSnapshot() throws Exception {
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1'}");

    node.receive(OFFICE, TOPIC, 3, 0, "{}", TableMessage.DROPPING);
    node.receive(OFFICE, TOPIC, 2, 0, "{'a':'2'}");

    assertThat(node.values.tables("", "", _ -> true, 10)).isEmpty();
    assertThat(node.values.facts()).isEqualTo(Values.Facts.NONE);
  }

  @Test
  void aDroppedCopyReturnsWithANewRepeatButNotWithStoredMessages() throws Exception {
    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1','b':'2'}");

    assertThat(node.drop(OFFICE, TOPIC))
        .isEqualTo(new Write.Done(1, new Write.Counts(0, 0, 2, 0), false));
    node.restart(TOPIC);
    node.pass(Duration.ofDays(9));
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("unknown");
    assertThat(node.published).isEmpty();

    node.receive(OFFICE, TOPIC, 1, 0, "{'a':'1','b':'2'}");
    assertThat(node.shown(OFFICE, TOPIC)).isEqualTo("{'a':'1','b':'2'}");
  }
}
