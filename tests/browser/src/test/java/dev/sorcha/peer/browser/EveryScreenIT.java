package dev.sorcha.peer.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks every page at desktop and phone width, on a healthy node and after its peers have gone.
 * The pictures are in {@code tests/browser/target/screenshots/every}.
 */
@Timeout(900)
@Tag("long")
@Tag("browser")
final class EveryScreenIT {

  @Test
  void everyPageFitsWithAndWithoutPeers() throws Exception {
    try (Chromium chromium = Chromium.start();
        PrivateNodes nodes =
            new PrivateNodes((_, it) -> it.topics = it.topics.withValues(List.of("prices")));
        Peer office = nodes.first().connect();
        BrowserContext context = chromium.context(Chromium.look(1_280, ColorScheme.LIGHT))) {
      TestNode depot = nodes.admit("warehouse-north");
      nodes.admitLeaf("shop-1", "prices");
      office.values("prices").replace(Map.of("tea", "2.50")).toCompletableFuture().join();
      nodes.first().publish("orders", "{\"order\":17}");
      office.topic("orders").subscriber("billing").consume(_ -> {});
      Page page = PrivateNodes.open(context, nodes.first());
      String spread = nodes.first().submit("seven pallets".getBytes(UTF_8));
      nodes.network().awaitAt(spread, depot.number());
      lookAtAll(page, nodes.first(), "healthy", depot.id(), spread);

      nodes.network().kill(1);
      nodes.network().kill(2);
      office.values("prices").update(Map.of("tea", "2.90")).toCompletableFuture().join();
      String waiting = nodes.first().submit("eight pallets".getBytes(UTF_8));
      nodes
          .network()
          .await(() -> BrowserNodes.running(nodes.first()).status().join().reachable() == 0);
      lookAtAll(page, nodes.first(), "alone", depot.id(), waiting);

      page.locator("button[aria-label='Sign out']").click();
      page.locator("input[name=token]").waitFor();
      look(page, "sign-in");
    }
  }

  private static void lookAtAll(Page page, TestNode node, String state, String peer, String hash) {
    Map<String, String> paths = new LinkedHashMap<>();
    page.locator(".nav a[href^='/admin/']")
        .all()
        .forEach(link -> {
          String path =
              Objects.requireNonNull(link.getAttribute("href")).substring("/admin/".length());
          paths.put(path, path);
        });
    paths.put("targets", "targets");
    paths.put("leaves", "peers?show=leaves");
    paths.put("peer", "peers/" + peer);
    paths.put("transaction", "transactions/" + hash);
    paths.put("topic", "topics/orders");
    paths.put("dead-letters", "outbox?tab=dead");
    paths.put("event", "events/1");
    paths.forEach((name, path) -> {
      page.navigate(node.api().orElseThrow().resolve("/admin/" + path).toString());
      Chromium.awaitLive(page);
      page.waitForTimeout(1_000);
      look(page, state + "-" + name);
    });
  }

  private static void look(Page page, String name) {
    for (int width : List.of(390, 1_280)) {
      page.setViewportSize(width, 860);
      // The charts follow the new width in the next frame.
      page.evaluate(
          "new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
      MockedNode.look(page, "every/" + name + "-" + width);
    }
  }
}
