package dev.sorcha.peer.app.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.model.NetworkJson;
import dev.sorcha.peer.app.cli.json.Document;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class MemberTableTest {

  private static final long DAY = 86_400_000;

  private final ObjectNode list =
      JsonMapper.shared().createObjectNode().put("self", id("a")).put("authority", id("b"));

  private MemberTable table() {
    return new MemberTable(
        Document.of(list, NetworkJson.Members.class).value(), Instant.ofEpochMilli(10 * DAY));
  }

  private static String id(String digit) {
    return digit.repeat(64);
  }

  private ObjectNode add(String digit, String name) {
    return list.withArrayProperty("members")
        .addObject()
        .put("id", id(digit))
        .put("name", name)
        .put("role", "full")
        .put("status", "online")
        .put("until", 99 * DAY);
  }

  @Test
  void showsEachMemberOnceAndMarksTheAuthorityAndThisNode() {
    add("b", "first").put("connected", true);
    add("a", "lab");
    add("c", "shop").put("status", "gone").put("lastSeen", 7 * DAY);
    add("d", "laptop").put("removed", DAY).put("reason", "stolen\u001b[2J");
    add("e", "lab").put("removed", DAY).put("reason", "replaced by " + id("a"));

    assertThat(table().narrow())
        .containsExactly(
            "NAME    ROLE  ID          EXPIRES  STATE",
            "first   full  bbbbbbbbbb  in 89 d  authority, online",
            "lab     full  aaaaaaaaaa  in 89 d  this node",
            "shop    full  cccccccccc  in 89 d  gone, seen 3 d ago",
            "laptop  full  dddddddddd  -        removed: stolen?[2J");
    assertThat(table().wide().getLast()).contains(id("e"), "replaced by " + id("a"));
  }

  @Test
  void longestValuesFitIntoEightyColumnsAndKeepTheEndOfAName() {
    String name = "n".repeat(60) + "-17";
    add("b", name)
        .put("role", "read-only")
        .put("connected", true)
        .put("until", 10 * DAY - 3_540_000);
    add("c", "laptop").put("removed", DAY).put("reason", "r".repeat(200));

    assertThat(table().narrow()).allMatch(line -> line.length() <= 80);
    assertThat(table().narrow().get(1)).contains("n-17 ").endsWith("authority, online");
    assertThat(table().wide().get(1)).startsWith(name);
  }

  @Test
  void longNameDoesNotHideWhenALostAuthorityWasSeen() {
    add("b", "first").put("status", "silent").put("lastSeen", 10 * DAY - 720_000);
    add("a", "n".repeat(63)).put("role", "read-only");

    assertThat(table().narrow().get(1)).endsWith("authority, silent, seen 12 min ago");
  }
}
