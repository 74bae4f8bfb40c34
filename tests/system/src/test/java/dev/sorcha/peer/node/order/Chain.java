package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.node.order.TopicLedger.Published;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Hubs that publish prices and leaves that publish sales, with the test's own record of both. Each
 * site has one reader, and a line for its own dials.
 */
final class Chain implements AutoCloseable {
  static final String PRICES = "prices";

  final TopicLedger sales = new TopicLedger();
  final List<Site> hubs = new ArrayList<>();
  final List<Site> shops = new ArrayList<>();
  private final TopicLedger prices = new TopicLedger();
  private final Map<Site, Uplink> lines = new LinkedHashMap<>();
  private final Map<Site, List<JsonNode>> deliveries = new HashMap<>();
  private final Path folder;

  Chain(Path folder) {
    this.folder = folder;
  }

  /** The first hub is the authority. */
  Site addHub(String name) throws Exception {
    Site hub = add(name, hubs);
    if (hubs.size() == 1) {
      hub.found();
    } else {
      admit(hub, "");
    }
    hub.start();
    return hub;
  }

  Site addShop(String name, boolean isMetered) throws Exception {
    Site shop = add(name, shops);
    admit(
        shop, ",\"role\":\"leaf\",\"receive\":[\"prices\"],\"publish\":[\"%s.*\"]".formatted(name));
    shop.configure(it -> it.membership = it.membership.withMetered(isMetered));
    // Otherwise a shop settles for one copy only when the other hub has been away for a minute.
    shop.configure(it -> it.outbox = it.outbox.withCustodyPeers(1));
    shop.start();
    return shop;
  }

  private Site add(String name, List<Site> kind) throws IOException {
    Uplink line = new Uplink();
    Site site = new Site(folder, name, line);
    lines.put(site, line);
    kind.add(site);
    connect();
    return site;
  }

  private void admit(Site site, String furtherTerms) throws Exception {
    byte[] terms = "{\"name\":\"%s\"%s}".formatted(site.name, furtherTerms).getBytes(UTF_8);
    site.redeem(
        hubs.getFirst().post("/network/invitations", terms).required("invitation").asString());
  }

  List<Site> sites() {
    return List.copyOf(lines.keySet());
  }

  void cut(List<Site> sites) {
    lines.forEach((site, line) -> {
      if (sites.contains(site)) {
        line.cut();
      }
    });
  }

  void connect() {
    lines.values().forEach(line -> line.connect(hubs.stream().map(it -> it.address).toList()));
  }

  /** From now on, the only new connections are those to this hub, through a proxy. */
  void connectThrough(Site hub, PeerAddress proxy) {
    lines.values().forEach(line -> line.connect(hub.address, proxy));
  }

  /** The hub's reader is lost with it, so whatever takes its place owes every sale again. */
  void destroy(Site hub) throws IOException {
    hub.destroy();
    deliveries.remove(hub);
  }

  void replace(Site destroyed) throws Exception {
    admit(destroyed, ",\"replace\":true");
    destroyed.start();
  }

  Published sell(Site shop, String till, int padding) throws Exception {
    return sales.publish(shop, shop.name + "." + till, padding);
  }

  Published setPrice(Site hub) throws Exception {
    return prices.publish(hub, PRICES, 0);
  }

  /** Afterwards no shop sends anything again unless a hub asks for it. */
  void awaitEmptyOutboxes() throws Exception {
    for (Site shop : shops) {
      shop.waitUntil("empties its outbox", () -> shop.status("outbox") == 0);
      assertThat(shop.status("deadLetters")).as("dead letters at " + shop.name).isZero();
    }
  }

  /** Requires all sales at the hubs, and all prices but no sale of another at the shops. */
  void judge() throws Exception {
    for (Site hub : hubs) {
      judgeSales(hub);
    }
    for (Site shop : shops) {
      judge(shop, prices);
      assertThat(read(shop, sales)).allMatch(it -> sales.of(it).origin().equals(shop.name));
    }
  }

  /** Requires that no reader was told of a gap, not even a possible one. */
  void requireNoGap() {
    deliveries.forEach((site, messages) ->
        assertThat(messages)
            .as("the reader of " + site.name)
            .noneMatch(it -> it.hasNonNull("gap")));
  }

  void judgeSales(Site hub) throws Exception {
    judge(hub, sales);
  }

  private void judge(Site reader, TopicLedger ledger) throws Exception {
    for (Published message : ledger.published) {
      if (delivered(reader, ledger).stream().map(ledger::of).noneMatch(message::equals)) {
        reader.waitUntil(
            "delivers " + message,
            () -> read(reader, ledger).stream().map(ledger::of).anyMatch(message::equals));
      }
    }
    List<JsonNode> messages = read(reader, ledger);
    assertThat(ledger.judge(reader.name, messages)).as("the reader of " + reader.name).isEmpty();
    assertThat(messages).allMatch(it -> it.path("text").asString().equals(ledger.of(it).text()));
  }

  /** Returns all of a ledger's messages that a site has delivered. */
  List<JsonNode> read(Site site, TopicLedger ledger) throws Exception {
    deliveries.computeIfAbsent(site, _ -> new ArrayList<>()).addAll(site.nextMessages());
    return delivered(site, ledger);
  }

  private List<JsonNode> delivered(Site site, TopicLedger ledger) {
    return deliveries.getOrDefault(site, List.of()).stream()
        .filter(it -> it.required("topic").asString().equals(PRICES) == ledger.equals(prices))
        .toList();
  }

  @Override
  public void close() {
    sites().reversed().forEach(Site::close);
  }
}
