package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A hub gets sales back from a shop whose key has changed, or whose rate it limits. */
@Tag("system")
@SuppressWarnings("NullAway.Init")
final class RestoredHubIT {

  @TempDir Path folder;
  @AutoClose private Chain chain;
  private Site office;
  private Site shop;

  @BeforeEach
  void startAndBackUp() throws Exception {
    chain = new Chain(folder);
    office = chain.addHub("office");
    shop = chain.addShop("shop", /* isMetered= */ false);
    sell(1);
    chain.judge();
    office.command("backup", backup());
  }

  @Test
  void changeOfKeyDegradesNoNodeAndSalesOfBothKeysComeBack() throws Exception {
    Site depot = chain.addHub("depot");
    sell(2);
    chain.setPrice(depot);
    chain.judge();
    changeKey(shop);
    changeKey(depot);
    sell(2);
    chain.setPrice(depot);
    chain.judge();
    chain.requireNoGap();
    // A new member gets the sales of the former key after its retirement.
    Site branch = chain.addHub("branch");
    chain.judge();
    assertThat(chain.read(branch, chain.sales))
        .map(it -> it.required("keyStatus").asString())
        .containsExactly("former", "former", "former", "valid", "valid");
    for (Site site : chain.sites()) {
      site.waitUntil(
          "has no warning", () -> site.findings().values().stream().allMatch("info"::equals));
    }

    chain.awaitEmptyOutboxes();
    depot.stop();
    branch.stop();
    restoreOffice();
    chain.connect();

    chain.judgeSales(office);
    assertThat(chain.read(office, chain.sales))
        .map(it -> it.required("keyStatus").asString())
        .containsExactly("valid", "former", "former", "valid", "valid");

    assertThat(office.findings()).doesNotContainKey("topics.unrecovered");
  }

  /** A sole hub needs no other log to give up a hole, so only the comparison holds it open. */
  @Test
  void rateOfOneSaleASecondLosesAndReordersNothing() throws Exception {
    sell(8);
    chain.awaitEmptyOutboxes();
    office.configure(it -> it.gossip = it.gossip.withLeafBytesPerSecond(1_024));
    restoreOffice();
    sell(3);

    chain.connect();

    chain.judge();
    chain.awaitEmptyOutboxes();
    assertThat(office.findings()).doesNotContainKey("topics.unrecovered");
  }

  private static void changeKey(Site site) throws Exception {
    String former = site.fact("id");
    site.post("/network/key", "{}".getBytes(UTF_8));
    site.stop();
    site.start();
    assertThat(site.fact("id")).isNotEqualTo(former);
  }

  private void restoreOffice() throws Exception {
    chain.cut(chain.shops);
    chain.destroy(office);
    office.command("restore", backup());
    office.start();
    assertThat(office.has(chain.sales.published.getLast().envelope())).isFalse();
  }

  private void sell(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      chain.sell(shop, "till", 0);
    }
  }

  private String backup() {
    return folder.resolve("office.tar").toString();
  }
}
