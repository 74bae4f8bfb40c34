package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.ThrottledProxy;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.support.ApiClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * A new, metered leaf under a memory limit gets a large table of prices from its hub. The benchmark
 * then counts the bytes of single changes on its line, and times the reading of single keys. Both
 * nodes are launched. It needs Linux.
 */
@Tag("long")
@SuppressWarnings("NullAway.Init")
final class ValuesBenchmarkIT {
  private static final int LARGE = 100_000;
  private static final int SMALL = 1_000;
  private static final int LIMIT_MIB = 320;
  private static final String SETTINGS = "topics: {values: ['prices.*']}\n";

  private static final int CHANGES = 10;
  private static final int MAX_CHANGE_BYTES = 1_000;

  /** Long enough for each change to have its own acknowledgements. */
  private static final Duration CHANGE_INTERVAL = Duration.ofSeconds(6);

  private static final int WARM_UP_PAIRS = 20;
  private static final int PAIRS = 41;
  private static final int READS_PER_RUN = 200;

  /** The allowance for noise. A search that grew with the table would give a ratio near 100. */
  private static final double MAX_READ_RATIO = 1.15;

  private final Random random = new Random(Seeds.next(108));

  @TempDir Path folder;
  private Site shop;
  private TableLedger large;
  private TableLedger small;

  @Test
  void smallLeafGetsALargeTableWhoseChangesAndReadsAreCheap() throws Exception {
    Site hub = new Site(folder, "hub", Wire.PLAIN);
    shop = new Site(folder, "shop", Wire.PLAIN);
    large = new TableLedger(hub, "prices.large", random);
    small = new TableLedger(hub, "prices.small", random);
    try (var limit = new MemoryLimit(LIMIT_MIB);
        var line = new ThrottledProxy(hub.address, Integer.MAX_VALUE);
        Program ofHub = Program.current(folder);
        Program ofLeaf = Program.under(limit.command(), folder)) {
      hub.found();
      String advertised = "  external-address: " + line.address() + "\n";
      ofHub.startNodeWith(advertised + SETTINGS, hub.name, hub.address.port(), "").awaitReady(1);
      large.replace(large.drawPrices(LARGE));
      small.replace(small.drawPrices(SMALL));
      String terms =
          """
          {"name":"shop","role":"leaf","receive":["prices.*"],"addresses":["%s"]}
          """
              .formatted(line.address());
      String invitation =
          hub.post("/network/invitations", terms.getBytes(UTF_8)).required("invitation").asString();

      String metered = "communication: {metered: true}\n";
      Process leaf =
          ofLeaf
              .startNodeWith(metered + SETTINGS, shop.name, 0, "--join " + invitation)
              .awaitReady(1)
              .run()
              .process();
      large.awaitAt(shop);
      small.awaitAt(shop);
      report(
          "a leaf %s got %,d and %,d prices, with %,d bytes of JSON, in %,d bytes on its line",
          limit, LARGE, SMALL, jsonBytes(large) + jsonBytes(small), line.carriedBytes());
      report("until then, it had at most %d MiB resident", OrderBenchmarkIT.peakMib(leaf));
      long changeBytes = measureChanges(line);
      double readRatio = measureReads();
      large.awaitAt(shop);
      long peakMib = OrderBenchmarkIT.peakMib(leaf);
      report("in all, it had at most %d MiB resident", peakMib);

      assertThat(peakMib).isLessThanOrEqualTo(LIMIT_MIB);
      assertThat(changeBytes).isBetween(100L, MAX_CHANGE_BYTES - 1L);
      assertThat(readRatio).isLessThan(MAX_READ_RATIO);
    }
  }

  /** Returns the bytes of a change, without the idle traffic. The pauses are part of the load. */
  private long measureChanges(ThrottledProxy line) throws Exception {
    List<String> keys = keysOf(large);
    Duration period = CHANGE_INTERVAL.multipliedBy(CHANGES);
    // The link is still busy with its opening and the snapshots' acknowledgements.
    Thread.sleep(period.dividedBy(2));
    long before = line.carriedBytes();
    Thread.sleep(period);
    long idle = line.carriedBytes() - before;

    long began = System.nanoTime();
    for (int i = 1; i <= CHANGES; i++) {
      String key = keys.get(random.nextInt(keys.size()));
      String price = "1%d.99 EUR per 500 g net".formatted(i);
      large.change(Map.of(key, price));
      shop.waitUntil(
          "has the change",
          () -> shop.get(large.path(Optional.of(key))).path("values").toString().contains(price));
      Thread.sleep(CHANGE_INTERVAL.multipliedBy(i).minusNanos(System.nanoTime() - began));
    }
    long busy = line.carriedBytes() - before - idle;
    long each = (busy - idle) / CHANGES;
    report(
        "in %d s, the line carried %,d bytes when idle, and %,d with %d changes: %,d for a change",
        period.toSeconds(), idle, busy, CHANGES, each);
    return each;
  }

  /** Returns the median ratio of pairs of runs, in which the two tables take turns to go first. */
  private double measureReads() throws Exception {
    List<String> largeKeys = keysOf(large);
    List<String> smallKeys = keysOf(small);
    double[] ratios = new double[PAIRS];
    double[] smallMicros = new double[PAIRS];
    for (int pair = -WARM_UP_PAIRS; pair < PAIRS; pair++) {
      boolean isSmallFirst = pair % 2 == 0;
      double first = isSmallFirst ? microsPerRead(small, smallKeys) : 0;
      double ofLarge = microsPerRead(large, largeKeys);
      double ofSmall = isSmallFirst ? first : microsPerRead(small, smallKeys);
      if (pair >= 0) {
        ratios[pair] = ofLarge / ofSmall;
        smallMicros[pair] = ofSmall;
      }
    }
    Arrays.sort(ratios);
    Arrays.sort(smallMicros);
    report(
        "a read took %.0f microseconds among %,d keys, and %.2f times as long among %,d"
            + " (quartiles %.2f and %.2f)",
        smallMicros[PAIRS / 2],
        SMALL,
        ratios[PAIRS / 2],
        LARGE,
        ratios[PAIRS / 4],
        ratios[PAIRS * 3 / 4]);
    return ratios[PAIRS / 2];
  }

  /** Returns the median time for a random key. */
  private double microsPerRead(TableLedger table, List<String> keys) throws Exception {
    ApiClient api = shop.client();
    long[] nanos = new long[READS_PER_RUN];
    for (int i = 0; i < READS_PER_RUN; i++) {
      String key = keys.get(random.nextInt(keys.size()));
      String path = table.path(Optional.of(key));
      long began = System.nanoTime();
      String body = api.get(path).body();
      nanos[i] = System.nanoTime() - began;
      assertThat(body).contains(key, table.values().get(key));
    }
    Arrays.sort(nanos);
    return nanos[READS_PER_RUN / 2] / 1e3;
  }

  private static List<String> keysOf(TableLedger table) {
    return table.values().keySet().stream().sorted().toList();
  }

  private static int jsonBytes(TableLedger table) {
    return JsonMapper.shared().writeValueAsBytes(table.values()).length;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void report(String format, Object... arguments) {
    System.out.println(String.format(Locale.ROOT, format, arguments));
  }
}
