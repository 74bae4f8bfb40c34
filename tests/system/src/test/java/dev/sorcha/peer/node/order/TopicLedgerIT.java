package dev.sorcha.peer.node.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.node.ThrottledProxy;
import dev.sorcha.peer.node.order.TopicLedger.Published;
import dev.sorcha.peer.node.order.TopicLedger.Violation;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.store.disk.FileNames;
import dev.sorcha.peer.store.sql.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Judges the guarantees of topics from outside. A hub with a small store serves a shop, and a ship
 * on a line of 64 kbit/s. The seed fixes the events and their order, but not their timing.
 */
@Tag("system")
@SuppressWarnings("NullAway.Init")
final class TopicLedgerIT {
  private static final List<String> TOPICS = List.of("orders", "stock");
  private static final int HUB_KEEPS = 40;
  private static final int SHIP_BYTES_PER_SECOND = 8_000;

  private enum Event {
    DOCUMENT_ON_THE_THIN_LINE,
    ABSENCE_BEYOND_THE_RETENTION,
    EXCHANGE_OF_FILES,
    CUT,
    RESTART,
    LOST_INDEX
  }

  private final Random random = new Random(Seeds.next(1));
  private final TopicLedger ledger = new TopicLedger();
  private final Map<Site, List<JsonNode>> deliveries = new HashMap<>();
  private final Uplink shopLine = new Uplink();
  private final Uplink shipLine = new Uplink();
  @TempDir Path folder;
  @AutoClose private Site hub;
  @AutoClose private Site shop;
  @AutoClose private Site ship;
  @AutoClose private ThrottledProxy thinLine;

  @BeforeEach
  void startSites() throws Exception {
    hub = new Site(folder, "hub", new Uplink());
    hub.configure(it -> it.retention = it.retention.withOthersCount(HUB_KEEPS));
    hub.found();
    hub.start();
    thinLine = new ThrottledProxy(hub.address, SHIP_BYTES_PER_SECOND);
    shop = new Site(folder, "shop", shopLine);
    ship = new Site(folder, "ship", shipLine);
    for (Site branch : List.of(shop, ship)) {
      branch.join(hub);
    }
    connect();
    shop.start();
    ship.start();
  }

  @Test
  @Tag("random")
  void noMessageIsLateOrMissingWithoutACause() throws Exception {
    List<Event> events = new ArrayList<>(List.of(Event.values()));
    Collections.shuffle(events, random);
    settle();
    for (Event event : events) {
      System.out.println(event + " begins with message " + ledger.published.size());
      switch (event) {
        case DOCUMENT_ON_THE_THIN_LINE -> sendDocument();
        case ABSENCE_BEYOND_THE_RETENTION -> stayAway();
        case EXCHANGE_OF_FILES -> exchangeFiles();
        case CUT -> cut();
        case RESTART, LOST_INDEX -> restart(pick(sites()), event == Event.LOST_INDEX);
      }
      settle();
    }

    assertThat(read(shop)).anyMatch(it -> !it.path("missing").isEmpty());
    requireLedgerToNoticePlantedFaults();
  }

  /** The line takes longer for the document than the 30 s for which an open network waits. */
  private void sendDocument() throws Exception {
    String topic = pick(TOPICS);
    ledger.publish(ship, topic, SHIP_BYTES_PER_SECOND * random.nextInt(36, 44));
    ledger.publish(ship, topic, 0);
  }

  private void stayAway() throws Exception {
    shop.stop();
    List<Published> backlog = new ArrayList<>();
    for (int count = HUB_KEEPS + random.nextInt(1, 10); backlog.size() < count; ) {
      backlog.addAll(publishSome(ship));
      awaitDelivery(hub, backlog.getLast());
    }
    hub.waitUntil("prunes", () -> !hub.has(backlog.getFirst().envelope()));
    for (Published message : backlog) {
      if (!hub.has(message.envelope())) {
        ledger.excuse(shop.name, List.of(message));
      }
    }
    shop.start();
    // The hub's own messages displace nothing that it has received.
    publishSome(hub);
    for (Published message : backlog) {
      shop.waitUntil(
          "fetches " + message, () -> shop.has(message.envelope()) || !hub.has(message.envelope()));
    }
  }

  /** The first file for the shop is lost in the post. */
  private void exchangeFiles() throws Exception {
    shopLine.cut();
    shop.waitUntil("has no link", () -> shop.status("peersReachable") == 0);
    List<Published> lost = publishSome(hub);
    ledger.excuse(shop.name, lost);
    carryFile(hub, shop, lost.getLast().topic());
    carryFile(shop, hub, pick(TOPICS));
    connect();
    for (Published message : lost) {
      awaitDelivery(shop, message);
    }
  }

  private void carryFile(Site from, Site to, String topic) throws Exception {
    String file = folder.resolve(from.name + ".sorcha").toString();
    long after = from.status("lastSequence");
    Published message = ledger.publish(from, topic, 0);
    publishSome(from);
    from.command("export", "--after", Long.toString(after), file);
    to.command("import", file);
    awaitDelivery(to, message);
  }

  private void cut() throws Exception {
    publishSome(pick(sites()));
    pick(List.of(shopLine, shipLine)).cut();
    for (Site site : sites()) {
      publishSome(site);
    }
    connect();
  }

  /** Afterwards the site repeats its first request and its last one. */
  private void restart(Site site, boolean losesIndex) throws Exception {
    publishSome(site);
    site.stop();
    if (losesIndex) {
      Database.delete(site.dataDir().resolve(FileNames.TOPICS));
    }
    site.start();
    List<Published> own =
        ledger.published.stream().filter(it -> it.origin().equals(site.name)).toList();
    for (Published message : List.of(own.getFirst(), own.getLast())) {
      message.repeatAt(site);
    }
  }

  private void connect() {
    shopLine.connect(hub.address, hub.address);
    shipLine.connect(hub.address, thinLine.address());
  }

  /** Gives every message a successor, and judges all readers once they have those. */
  private void settle() throws Exception {
    List<Published> successors = new ArrayList<>();
    for (Site site : sites()) {
      for (String topic : TOPICS) {
        successors.add(ledger.publish(site, topic, 0));
      }
    }
    for (Site site : sites()) {
      successors.forEach(it -> awaitDelivery(site, it));
      assertThat(ledger.judge(site.name, read(site))).as("the reader of " + site.name).isEmpty();
    }
  }

  private List<Published> publishSome(Site site) throws Exception {
    List<Published> messages = new ArrayList<>();
    for (int count = random.nextInt(2, 7); count > 0; count--) {
      messages.add(ledger.publish(site, pick(TOPICS), random.nextInt(100)));
    }
    return messages;
  }

  private void awaitDelivery(Site site, Published message) {
    site.waitUntil(
        "delivers " + message, () -> read(site).stream().map(ledger::of).anyMatch(message::equals));
  }

  private List<JsonNode> read(Site site) throws Exception {
    List<JsonNode> all = deliveries.computeIfAbsent(site, _ -> new ArrayList<>());
    all.addAll(site.nextMessages());
    return all;
  }

  /** The control: each change to the real deliveries of one stream must be noticed. */
  private void requireLedgerToNoticePlantedFaults() throws Exception {
    requireNoticed(Violation.NEVER_DELIVERED, List::removeLast);
    requireNoticed(Violation.SKIPPED_SILENTLY, List::removeFirst);
    requireNoticed(Violation.OUT_OF_ORDER, it -> Collections.swap(it, 0, 1));
    requireNoticed(Violation.SECOND_MESSAGE, it -> it.add(it.getFirst().deepCopy().put("id", "0")));
    requireNoticed(
        Violation.WRONG_ORIGIN, it -> it.getFirst().putObject("origin").put("name", "shop"));
    requireNoticed(Violation.LATE_WITHOUT_CAUSE, it -> it.getFirst().put("order", "late"));
    requireNoticed(
        Violation.MISSING_WITHOUT_CAUSE,
        it -> {
          JsonNode epoch = it.removeFirst().required("epoch");
          it.getFirst()
              .putArray("missing")
              .addObject()
              .put("first", 1)
              .put("last", 1)
              .set("epoch", epoch);
        });
  }

  private void requireNoticed(Violation violation, Consumer<List<ObjectNode>> change)
      throws Exception {
    List<JsonNode> all = new ArrayList<>();
    List<ObjectNode> stream = new ArrayList<>();
    for (JsonNode message : read(ship)) {
      if (ledger.of(message).stream().equals("hub/orders")) {
        stream.add((ObjectNode) message.deepCopy());
      } else {
        all.add(message);
      }
    }
    change.accept(stream);
    all.addAll(stream);
    assertThat(ledger.judge(ship.name, all)).containsKey(violation);
  }

  private List<Site> sites() {
    return List.of(hub, shop, ship);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
