package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.ThrottledProxy;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The authority removes a member and withdraws a leaf's right while it is alone, and then
 * publishes. The others are linked to each other when it returns, over a slow line.
 */
@Tag("system")
final class RemovalBeforeBacklogIT {
  private static final String COSTS = "costs";
  private static final int BACKLOG = 100;
  private static final int BYTES_PER_SECOND = 100_000;

  /** The invitations make the answer to a comparison several pages long. */
  @ParameterizedTest
  @ValueSource(ints = {0, 500})
  void backlogReachesNeitherTheRemovedMemberNorTheLeaf(int invitations, @TempDir Path folder)
      throws Exception {
    try (Chain chain = new Chain(folder)) {
      Site office = chain.addHub("office");
      Site depot = chain.addHub("depot");
      Site stolen = chain.addHub("stolen");
      Site shop = chain.addShop("shop", /* isMetered= */ false);
      office.command("network", "rights", "shop", "--add-receive", COSTS);
      publish(office, COSTS, "known");
      List<Site> others = List.of(depot, stolen, shop);
      others.forEach(site -> awaitText(site, COSTS, "known"));
      others.forEach(Site::stop);

      for (int i = 0; i < invitations; i++) {
        office.post("/network/invitations", "{\"name\":\"site-%d\"}".formatted(i).getBytes(UTF_8));
      }
      office.command("network", "remove", "stolen", "--reason", "theft");
      office.command("network", "rights", "shop", "--remove-receive", COSTS);
      for (int i = 0; i < BACKLOG; i++) {
        publish(office, COSTS, "secret " + i);
      }
      office.stop();
      for (Site site : others) {
        site.start();
      }
      publish(depot, COSTS, "also known");
      others.forEach(site -> awaitText(site, COSTS, "also known"));
      long sequenceOfStolen = stolen.status("lastSequence");

      try (var line = new ThrottledProxy(office.address, BYTES_PER_SECOND)) {
        chain.connectThrough(office, line.address());
        office.start();
        awaitText(depot, COSTS, "secret " + (BACKLOG - 1));
        stolen.waitUntil("is removed", () -> stolen.findings().containsKey("network.removed"));
        publish(depot, Chain.PRICES, "public");
        awaitText(shop, Chain.PRICES, "public");
      }

      assertThat(stolen.status("lastSequence")).isEqualTo(sequenceOfStolen);
      assertThat(texts(shop, COSTS)).containsExactly("known", "also known");
    }
  }

  private static void publish(Site site, String topic, String text) throws Exception {
    site.post("/topics/" + topic + "/messages", text.getBytes(UTF_8));
  }

  private static void awaitText(Site site, String topic, String text) {
    site.waitUntil("gets " + text, () -> texts(site, topic).contains(text));
  }

  private static List<String> texts(Site site, String topic) throws Exception {
    return site.storedMessages(topic).stream().map(it -> it.required("text").asString()).toList();
  }
}
