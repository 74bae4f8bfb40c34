package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored hub does not act on a member list that another full member could correct. */
@Tag("system")
@SuppressWarnings("NullAway.Init")
final class RestoredRightsIT {
  private static final String UNCONFIRMED = "network.unconfirmed";

  @TempDir Path folder;
  @AutoClose private Chain chain;
  private Site office;
  private Site shop;

  @BeforeEach
  void start() throws Exception {
    chain = new Chain(folder);
    office = chain.addHub("office");
    shop = chain.addShop("shop", /* isMetered= */ false);
    office.command("network", "rights", "shop", "--add-receive", "costs");
  }

  @Test
  void leafReadsNothingUnderARightThatTheRestoreBroughtBack() throws Exception {
    Site depot = chain.addHub("depot");
    publish("costs", "known");
    awaitAtShop("costs", "known");
    office.command("backup", backup());
    shop.stop();
    office.command("network", "rights", "shop", "--remove-receive", "costs");
    depot.waitUntil(
        "learns of the withdrawal",
        () -> !depot.get("/network/members").required("members").toString().contains("costs"));
    depot.stop();
    restoreOffice();
    publish("costs", "secret");
    publish(Chain.PRICES, "public");

    shop.start();
    chain.sell(shop, "till", 0);
    office.waitUntil("has the sale", () -> office.storedMessages("shop.till").size() == 1);
    chain.awaitEmptyOutboxes();
    office.waitUntil("names the wait", () -> office.findings().containsKey(UNCONFIRMED));
    assertThat(textsAtShop("costs")).containsExactly("known");
    assertThat(invite().body()).contains("depot", "network confirm-restore");

    depot.start();

    awaitAtShop(Chain.PRICES, "public");
    assertThat(textsAtShop("costs")).containsExactly("known");
    office.waitUntil("invites", () -> invite().statusCode() == 200);
    office.waitUntil("ends the finding", () -> !office.findings().containsKey(UNCONFIRMED));
  }

  @Test
  void waitOutlastsARestartUntilTheOperatorEndsIt() throws Exception {
    chain.addHub("depot").stop();
    office.command("backup", backup());
    restoreOffice();
    restartOffice();
    publish(Chain.PRICES, "public");
    assertThat(invite().statusCode()).isEqualTo(409);

    office.command("network", "confirm-restore");

    assertThat(invite().statusCode()).isEqualTo(200);
    awaitAtShop(Chain.PRICES, "public");
    restartOffice();
    assertThat(invite().statusCode()).isEqualTo(200);
  }

  @Test
  void restoreByAnEarlierVersionBeginsNoWait() throws Exception {
    chain.addHub("depot").stop();
    office.command("backup", backup());
    restoreOffice();
    office.stop();
    Files.delete(office.dataDir().resolve("network/restore.wait"));

    office.start();

    assertThat(invite().statusCode()).isEqualTo(200);
  }

  @Test
  void soleHubWaitsForNobodyNotEvenForAMemberThatJoinsLater() throws Exception {
    office.command("backup", backup());
    restoreOffice();

    chain.addHub("depot").stop();
    restartOffice();

    assertThat(invite().statusCode()).isEqualTo(200);
    publish(Chain.PRICES, "public");
    awaitAtShop(Chain.PRICES, "public");
  }

  private HttpResponse<String> invite() throws Exception {
    return office.client().post("/network/invitations", "{\"name\":\"kiosk\"}".getBytes(UTF_8));
  }

  private void publish(String topic, String text) throws Exception {
    office.post("/topics/" + topic + "/messages", text.getBytes(UTF_8));
  }

  private void awaitAtShop(String topic, String text) {
    shop.waitUntil("gets " + text, () -> textsAtShop(topic).contains(text));
  }

  private List<String> textsAtShop(String topic) throws Exception {
    return shop.storedMessages(topic).stream().map(it -> it.required("text").asString()).toList();
  }

  private void restoreOffice() throws Exception {
    chain.destroy(office);
    office.command("restore", backup());
    office.start();
  }

  private void restartOffice() throws Exception {
    office.stop();
    office.start();
  }

  private String backup() {
    return folder.resolve("office.tar").toString();
  }
}
