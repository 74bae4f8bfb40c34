package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.PublishReceipt;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A sole hub and its leaves tell each other where a message is, within the leaves' rights. */
@Tag("system")
final class LeafWhereaboutsIT {

  private static String tx(TestNode node, String hash) {
    return CommandRun.of(node, "tx", hash).out();
  }

  @Test
  void hubShowsWhichLeafHasACommand() {
    Members members = new Members(Duration.ofDays(30));
    try (TestNetwork network = members.network.start()) {
      TestNode hub = network.node(0);
      TestNode shop = members.joinLeaf("command.shop", "sales");
      TestNode other = members.joinLeaf("command.other", "");
      network.await(() -> hub.status().leaves().size() == 2);
      String lost = hub.publish("command.misspelt", "close").envelope();
      PublishReceipt command = hub.publish("command.shop", "close");
      network.awaitAt(command, 1);
      String delivered = command.envelope();

      assertThat(tx(hub, delivered))
          .contains("held by 1 of 1 connected leaf")
          .containsPattern("member-1.* yes")
          .doesNotContain("member-2", "0 of 0");
      assertThat(Members.get(hub, "/transactions/" + delivered + "/status"))
          .contains("\"leaf\":true,\"linked\":true,\"state\":\"has\"");
      assertThat(tx(hub, lost)).contains("2 connected leaves may not receive command.misspelt");
      assertThat(CommandRun.of(hub, "outbox").out()).contains("only leaves are connected");

      String sale = shop.publish("sales", "tea").envelope();
      network.await(() -> tx(shop, sale).contains("held by 1 of 1 connected peer"));
      assertThat(tx(shop, delivered)).containsPattern("member-0.* yes");
      String unknown = "ab".repeat(32);
      assertThat(tx(hub, unknown)).contains("does not know the topic").doesNotContain("may not");
      assertThat(tx(other, delivered))
          .containsPattern("member-0.* unknown")
          .isEqualTo(tx(other, unknown).replace(unknown, delivered));

      network.kill(1);
      network.await(() -> hub.status().leaves().size() == 1);
      assertThat(tx(hub, delivered)).containsPattern("member-1.* unknown +not linked");
    }
  }
}
