package dev.sorcha.peer.node.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.order.TopicLedger.Published;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.seeds.Seeds;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Judges two hubs and two leaves from outside, of which one is metered. No shop prunes anything, so
 * every sale must reach both hubs in order, whatever happens to them. The seed fixes the events and
 * their order, but not their timing.
 */
@Tag("system")
@SuppressWarnings("NullAway.Init")
final class LeafLedgerIT {
  private static final List<String> TILLS = List.of("front", "back");

  private enum Event {
    KILLED_HUB,
    KILLED_SHOP,
    CUT,
    DESTROYED_HUB,
    RESTORED_HUB
  }

  /** The fixed seed restores last, so that its backup predates the replacement of the depot. */
  private final Random random = new Random(Seeds.next(3));

  @TempDir Path folder;
  @AutoClose private Chain chain;
  private Site office;
  private Site depot;

  @BeforeEach
  void startSites() throws Exception {
    chain = new Chain(folder);
    office = chain.addHub("office");
    depot = chain.addHub("depot");
    office.waitUntil("has a link", () -> office.status("peersReachable") == 1);
    chain.addShop("shop", /* isMetered= */ false);
    chain.addShop("kiosk", /* isMetered= */ true);
  }

  @Test
  @Tag("random")
  void everySaleThatAShopStoresReachesBothHubs() throws Exception {
    List<Event> events = new ArrayList<>(List.of(Event.values()));
    Collections.shuffle(events, random);
    trade();
    chain.judge();
    String backup = folder.resolve("office.tar").toString();
    office.command("backup", backup);

    for (Event event : events) {
      System.out.println(event + " begins at " + LocalTime.now(ZoneOffset.UTC));
      switch (event) {
        case KILLED_HUB -> kill(pick(chain.hubs));
        case KILLED_SHOP -> kill(pick(chain.shops));
        case CUT -> cut();
        case DESTROYED_HUB -> destroyDepot();
        case RESTORED_HUB -> restoreOffice(backup);
      }
      trade();
      chain.judge();
      // A restored hub cannot know what it has lost, so it warns its readers and its leaves.
      if (events.indexOf(event) < events.indexOf(Event.RESTORED_HUB)) {
        chain.requireNoGap();
      }
    }

    chain.awaitEmptyOutboxes();
    for (Site hub : chain.hubs) {
      assertThat(hub.findings()).doesNotContainKey("topics.unrecovered");
    }
  }

  /** The site moves into a process of its own, which dies right after its last receipt. */
  private void kill(Site site) throws Exception {
    site.stop();
    Published last;
    try (Program program = Program.shortLived(folder)) {
      program.startNode(site.name, site.address.port(), "").awaitReady(1);
      site.waitUntil("has a link", () -> site.status("peersReachable") > 0);
      trade();
      last = chain.hubs.contains(site) ? chain.setPrice(site) : chain.sell(site, pick(TILLS), 0);
    }
    site.start();
    assertThat(last.repeatAt(site).required("envelope").asString()).isEqualTo(last.envelope());
  }

  private void cut() throws Exception {
    trade();
    chain.cut(pick(List.of(chain.hubs, List.of(pick(chain.shops)), chain.sites())));
    trade();
    chain.connect();
  }

  private void destroyDepot() throws Exception {
    List<Published> lost = sellAndDestroy(depot, office);
    office.start();
    recoverAtOffice(lost);
    chain.replace(depot);
  }

  private void restoreOffice(String backup) throws Exception {
    List<Published> lost = sellAndDestroy(office, depot);
    office.command("restore", backup);
    office.start();
    recoverAtOffice(lost);
    depot.start();
  }

  /** Returns sales that have left the shops' outboxes while only the victim was running. */
  private List<Published> sellAndDestroy(Site victim, Site absent) throws Exception {
    absent.stop();
    List<Published> lost = new ArrayList<>();
    for (Site shop : chain.shops) {
      lost.addAll(sellSome(shop));
      lost.add(chain.sell(shop, "known-only-to-" + victim.name, 0));
    }
    chain.awaitEmptyOutboxes();
    chain.cut(chain.shops);
    chain.destroy(victim);
    return lost;
  }

  /** The other hub is down. One shop goes on selling, but nothing reveals the other's loss. */
  private void recoverAtOffice(List<Published> lost) throws Exception {
    for (Published sale : lost) {
      assertThat(office.has(sale.envelope())).as("the office has %s", sale).isFalse();
    }
    System.out.println(lost.size() + " sales exist only at their shops");
    sellSome(pick(chain.shops));
    chain.connect();
    chain.judgeSales(office);
  }

  private void trade() throws Exception {
    chain.setPrice(pick(chain.hubs));
    for (Site shop : chain.shops) {
      sellSome(shop);
    }
  }

  private List<Published> sellSome(Site shop) throws Exception {
    List<Published> sold = new ArrayList<>();
    for (int count = random.nextInt(2, 6); count > 0; count--) {
      sold.add(chain.sell(shop, pick(TILLS), pick(List.of(0, 0, 200, 200, 30_000))));
    }
    return sold;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
