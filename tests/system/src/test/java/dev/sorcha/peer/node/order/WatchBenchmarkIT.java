package dev.sorcha.peer.node.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.node.peerport.Wire;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.seeds.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a launched node's CPU time for the change of one key, in a small and a large table that
 * the Java library watches. Each change waits until all its watchers have it, so none is skipped.
 */
@Tag("long")
final class WatchBenchmarkIT {
  private static final int SMALL = 10_000;
  private static final int LARGE = 100_000;
  private static final int WATCHERS = 8;
  private static final int WARM_UP_PAIRS = 3;
  private static final int PAIRS = 7;
  private static final int CHANGES_PER_RUN = 40;
  private static final double MAX_RATIO = 1.5;

  private final Random random = new Random(Seeds.next(122));

  @Test
  void changeCostsTheNodeAboutTheSameInATableOfTenTimesTheSize(@TempDir Path folder)
      throws Exception {
    Site office = new Site(folder, "office", Wire.PLAIN);
    try (Program program = Program.current(folder)) {
      Process node =
          program
              .startNodeWith("topics: {values: ['prices.*']}\n", office.name, 0, "")
              .awaitReady(1)
              .run()
              .process();
      try (PeerClient client = PeerClient.builder().dataFolder(office.dataDir()).build()) {
        Watched small = new Watched(client, new TableLedger(office, "prices.small", random), SMALL);
        Watched large = new Watched(client, new TableLedger(office, "prices.large", random), LARGE);
        double[] ofSmall = new double[PAIRS];
        double[] ofLarge = new double[PAIRS];
        for (int pair = -WARM_UP_PAIRS; pair < PAIRS; pair++) {
          // The tables take turns to go first, because the node is still warming up.
          boolean isSmallFirst = pair % 2 == 0;
          double first = (isSmallFirst ? small : large).millisPerChange(node);
          double second = (isSmallFirst ? large : small).millisPerChange(node);
          if (pair >= 0) {
            ofSmall[pair] = isSmallFirst ? first : second;
            ofLarge[pair] = isSmallFirst ? second : first;
          }
        }
        double ratio = median(ofLarge) / median(ofSmall);
        System.out.printf(
            Locale.ROOT,
            "with %d watchers, a change took %.1f ms of CPU time among %,d keys, and %.1f ms among"
                + " %,d: %.2f times as much%n",
            WATCHERS,
            median(ofSmall),
            SMALL,
            median(ofLarge),
            LARGE,
            ratio);
        assertThat(ratio).isLessThanOrEqualTo(MAX_RATIO);
      }
    }
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  /** A table with its watchers, which report the size of each table and the value of one key. */
  private static final class Watched {
    private final PeerClient client;
    private final String topic;
    private final String key;
    private final int size;
    private final BlockingQueue<String> reports = new LinkedBlockingQueue<>();
    private int changes;

    Watched(PeerClient client, TableLedger table, int size) throws Exception {
      this.client = client;
      this.topic = table.topic;
      this.size = size;
      table.replace(table.drawPrices(size));
      this.key = List.copyOf(table.values().keySet()).getFirst();
      for (int i = 0; i < WATCHERS; i++) {
        var _ =
            client
                .values(topic)
                .watch(it -> reports.add(it.values().size() + " " + it.text(key).orElse("")));
        awaitReports(1, String.valueOf(table.values().get(key)));
      }
    }

    double millisPerChange(Process node) throws Exception {
      Duration before = node.info().totalCpuDuration().orElseThrow();
      for (int i = 0; i < CHANGES_PER_RUN; i++) {
        String price = String.valueOf(++changes);
        client.values(topic).update(Map.of(key, price)).toCompletableFuture().get();
        awaitReports(WATCHERS, price);
      }
      Duration used = node.info().totalCpuDuration().orElseThrow().minus(before);
      return used.toMillis() / (double) CHANGES_PER_RUN;
    }

    private void awaitReports(int count, String price) throws InterruptedException {
      for (int i = 0; i < count; i++) {
        assertThat(reports.poll(Site.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isEqualTo(size + " " + price);
      }
    }
  }
}
