package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.released.Program;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Two launched hubs, each with the heap of a 512 MiB node, serve leaves that share this process.
 * The leaves join with one invitation and get single prices. Then all lose their lines, miss
 * prices, record sales, and return together.
 *
 * <p>{@code -Dleaves.count=200} sets the number of leaves, and {@code -Dleaves.backlog=20} the
 * prices and the sales of each during the outage. {@code -Dleaves.idleTopics=100000} also compares
 * the hubs' CPU time for a price before and after they have stored that many further topics, of
 * which each leaf has received an equal part. It needs Linux.
 */
@Tag("long")
final class LeafBenchmarkIT {
  private static final int LEAVES = Integer.getInteger("leaves.count", 20);
  private static final int BACKLOG = Integer.getInteger("leaves.backlog", 20);
  private static final int IDLE_TOPICS_PER_LEAF =
      Integer.getInteger("leaves.idleTopics", 0) / LEAVES;
  private static final int IDLE_TOPICS = IDLE_TOPICS_PER_LEAF * LEAVES;
  private static final int SINGLE_PRICES = 10;
  private static final int TOPICS_PER_REQUEST = 250;
  private static final int MESSAGE_BYTES = 256;

  /** The threads for steps that only prepare or check a measurement. */
  private static final int FEW_THREADS = 4;

  @TempDir Path folder;
  private final Uplink lines = new Uplink();
  private final List<Site> hubs = new ArrayList<>();
  private final List<Site> shops = new ArrayList<>();
  private final List<Program.Run> launched = new ArrayList<>();
  private final Map<Site, Listener> listeners = new ConcurrentHashMap<>();
  private int prices;

  @AfterEach
  void close() throws Exception {
    for (Listener listener : listeners.values()) {
      listener.close();
    }
    forEachShop(LEAVES, Site::close);
    hubs.forEach(Site::close);
  }

  @Test
  void everyLeafGetsEachPriceAndBothHubsGetEachSaleInOrder() throws Exception {
    try (Program program = Program.current(folder)) {
      startHubs(program);
      joinShops();
      startShops();
      for (int i = 0; i < SINGLE_PRICES; i++) {
        long began = System.nanoTime();
        publishPrice();
        report("a price reached all leaves", awaitMessages(shops, prices) - began);
      }
      if (IDLE_TOPICS > 0) {
        compareWithIdleTopics();
      }
      returnWithBacklog();

      for (Site site : listeners.keySet()) {
        site.waitUntil("empties its outbox", () -> site.status("outbox") == 0);
        assertThat(site.status("deadLetters")).as("dead letters at " + site.name).isZero();
      }
      forEachShop(
          FEW_THREADS,
          shop ->
              assertThat(shop.status("lastSequence"))
                  .as("its idle topics, the prices and its own sales at " + shop.name)
                  .isEqualTo(IDLE_TOPICS_PER_LEAF + prices + BACKLOG));
      assertThat(listeners.values()).flatMap(Listener::faults).isEmpty();
      for (Site hub : hubs) {
        System.out.println(
            hub.name + " has the findings " + hub.get("/status").required("findings"));
      }
      for (Program.Run hub : launched) {
        long peakMib = OrderBenchmarkIT.peakMib(hub.process());
        System.out.println("a hub used at most " + peakMib + " MiB");
        assertThat(peakMib).isLessThanOrEqualTo(512);
      }
    } catch (Exception | AssertionError failure) {
      // JUnit reports it only after all leaves have stopped, which can take minutes.
      failure.printStackTrace(System.out);
      throw failure;
    }
  }

  private void startHubs(Program program) throws Exception {
    for (String name : List.of("hub-1", "hub-2")) {
      Site hub = new Site(folder, name, Wire.PLAIN);
      hubs.add(hub);
      if (hubs.size() == 1) {
        hub.found();
      } else {
        hub.redeem(invite("{\"name\":\"%s\"}".formatted(name)));
      }
      launched.add(program.startNode(name, hub.address.port(), "").awaitReady(1).run());
      listeners.put(hub, new Listener(hub));
    }
  }

  private String invite(String terms) throws Exception {
    JsonNode invited = hubs.getFirst().post("/network/invitations", terms.getBytes(UTF_8));
    return invited.required("invitation").asString();
  }

  /** A leaf repeats a failed attempt, as {@code run --join} does. */
  private void joinShops() throws Exception {
    String invitation =
        invite(
            """
            {"name":"shop","uses":%d,"role":"leaf",
             "receive":["prices","to.{name}.*"],"publish":["sales.*"]}
            """
                .formatted(LEAVES));
    for (int i = 1; i <= LEAVES; i++) {
      shops.add(new Site(folder, "site-" + i, lines));
    }
    Map<String, Integer> failures = new ConcurrentHashMap<>();
    long began = System.nanoTime();
    try {
      forEachShop(
          FEW_THREADS,
          shop ->
              await()
                  .atMost(Site.TIMEOUT)
                  .pollInSameThread()
                  .pollDelay(Duration.ZERO)
                  .pollInterval(Duration.ofSeconds(1))
                  .until(() -> {
                    try {
                      shop.redeem(invitation);
                      return true;
                    } catch (IOException failed) {
                      failures.merge(failed.toString(), 1, Integer::sum);
                      return false;
                    }
                  }));
    } finally {
      failures.forEach(
          (reason, count) -> System.out.println(count + " attempts failed: " + reason));
    }
    report(LEAVES + " leaves joined", System.nanoTime() - began);
  }

  private void startShops() throws Exception {
    long began = System.nanoTime();
    connectLines();
    forEachShop(
        FEW_THREADS,
        shop -> {
          shop.start();
          listeners.put(shop, new Listener(shop));
        });
    report("all leaves started", System.nanoTime() - began);
    awaitLinks(hubs.size());
    forEachShop(
        FEW_THREADS,
        shop ->
            shop.waitUntil(
                "knows all members",
                () ->
                    shop.get("/network/members").required("members").size()
                        == LEAVES + hubs.size()));
    report("all leaves had both links and the member list", System.nanoTime() - began);
  }

  private void compareWithIdleTopics() throws Exception {
    double without = hubSecondsPerPrice(0);
    long began = System.nanoTime();
    for (int first = 0; first < IDLE_TOPICS; first += TOPICS_PER_REQUEST) {
      publishInIdleTopics(first, Math.min(first + TOPICS_PER_REQUEST, IDLE_TOPICS));
    }
    report("both hubs had the idle topics", awaitMessages(hubs, IDLE_TOPICS + prices) - began);
    report("all leaves had theirs", awaitMessages(shops, IDLE_TOPICS_PER_LEAF + prices) - began);
    double with = hubSecondsPerPrice(IDLE_TOPICS_PER_LEAF);
    System.out.printf(
        Locale.ROOT,
        "a price took %.3f CPU seconds at each hub, and %.3f with %d idle topics: %.2f times%n",
        without,
        with,
        IDLE_TOPICS,
        with / without);
  }

  /** Returns the median, which leaves out the work that follows a large import. */
  private double hubSecondsPerPrice(int idleTopicsPerLeaf) throws Exception {
    double[] seconds = new double[SINGLE_PRICES];
    for (int i = 0; i < SINGLE_PRICES; i++) {
      double before = hubCpuSeconds();
      publishPrice();
      var _ = awaitMessages(shops, idleTopicsPerLeaf + prices);
      seconds[i] = (hubCpuSeconds() - before) / launched.size();
    }
    Arrays.sort(seconds);
    return seconds[SINGLE_PRICES / 2];
  }

  private double hubCpuSeconds() {
    return launched.stream().mapToDouble(hub -> cpuSeconds(hub.process().toHandle())).sum();
  }

  private void publishInIdleTopics(int first, int end) throws Exception {
    var body = new ByteArrayOutputStream();
    var out = new DataOutputStream(body);
    for (int number = first; number < end; number++) {
      out.writeUTF("to.shop-" + (number / IDLE_TOPICS_PER_LEAF + 1) + ".article-" + number);
      // One request without a key, with one message without headers.
      for (int field : new int[] {1, 0, 1, 0}) {
        out.writeShort(field);
      }
      out.writeInt(1);
      out.writeByte('1');
    }
    Site hub = hubs.getFirst();
    assertThat(hub.post("/messages", body.toByteArray()).findValues("problem"))
        .allMatch(JsonNode::isNull);
    hub.waitUntil("has room in its outbox", () -> hub.status("outbox") < 20 * TOPICS_PER_REQUEST);
  }

  private void returnWithBacklog() throws Exception {
    long cutAt = System.nanoTime();
    lines.cut();
    awaitLinks(0);
    report("all leaves were offline", System.nanoTime() - cutAt);
    for (int i = 0; i < BACKLOG; i++) {
      publishPrice();
    }
    forEachShop(
        FEW_THREADS,
        shop -> {
          for (int sale = 1; sale <= BACKLOG; sale++) {
            publish(shop, "sales." + shop.name, sale);
          }
        });
    long began = System.nanoTime();
    report("the outage ended", began - cutAt);
    connectLines();
    report(
        "all leaves had all prices",
        awaitMessages(shops, IDLE_TOPICS_PER_LEAF + prices + BACKLOG) - began);
    report(
        "both hubs had all sales",
        awaitMessages(hubs, IDLE_TOPICS + prices + LEAVES * BACKLOG) - began);
    awaitLinks(hubs.size());
    report("all leaves had both links again", System.nanoTime() - began);
  }

  private void connectLines() {
    lines.connect(hubs.stream().map(hub -> hub.address).toList());
  }

  private void publishPrice() throws Exception {
    prices++;
    publish(hubs.getFirst(), "prices", prices);
  }

  private static void publish(Site site, String topic, int number) throws Exception {
    String text = Integer.toString(number);
    String padding = " ".repeat(MESSAGE_BYTES - text.length());
    site.post("/topics/" + topic + "/messages", (text + padding).getBytes(UTF_8));
  }

  private void awaitLinks(int count) {
    for (Site shop : shops) {
      shop.waitUntil("has " + count + " links", () -> shop.status("peersReachable") == count);
    }
  }

  /** Returns the time at which the last of the sites had delivered this number of messages. */
  private long awaitMessages(List<Site> sites, int count) {
    long last = Long.MIN_VALUE;
    for (Site site : sites) {
      Listener listener = Objects.requireNonNull(listeners.get(site));
      site.waitUntil(
          "delivers " + count + " messages",
          () -> {
            assertThat(listener.faults()).isEmpty();
            return listener.count() >= count;
          });
      last = Math.max(last, listener.lastArrivalNanos());
    }
    return last;
  }

  private void report(String event, long nanos) {
    System.out.printf(
        Locale.ROOT,
        "%s after %.2f s; CPU seconds so far: hubs %s, leaves %s%n",
        event,
        nanos / 1e9,
        launched.stream().map(hub -> cpuSeconds(hub.process().toHandle())).toList(),
        cpuSeconds(ProcessHandle.current()));
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
  }

  private interface Step {
    void run(Site shop) throws Exception;
  }

  private void forEachShop(int threadCount, Step step) throws Exception {
    List<Callable<Site>> tasks =
        shops.stream()
            .<Callable<Site>>map(shop ->
                () -> {
                  step.run(shop);
                  return shop;
                })
            .toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(threadCount)) {
      for (Future<Site> done : threads.invokeAll(tasks)) {
        done.get();
      }
    }
  }
}
