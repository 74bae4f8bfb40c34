package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.released.Program;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.support.ApiClient;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Measures a launched node's CPU time for the change of one key, in a small and a large table that
 * eight clients watch. Each change waits until all its watchers have it, so none is skipped.
 */
@Tag("long")
final class WatchBenchmarkIT {
  private static final int SMALL = 10_000;
  private static final int LARGE = 100_000;
  private static final int WATCHERS = 8;
  private static final int WARM_UP_PAIRS = 3;
  private static final int PAIRS = 7;
  private static final int CHANGES_PER_RUN = 100;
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
      try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
          ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        ApiClient api = office.client().over(http);
        Watched small =
            new Watched(api, threads, new TableLedger(office, "prices.small", random), SMALL);
        Watched large =
            new Watched(api, threads, new TableLedger(office, "prices.large", random), LARGE);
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

  /** A table whose watchers ask for its changes as the libraries do, but keep no copy of it. */
  private static final class Watched {
    private final ApiClient api;
    private final ExecutorService threads;
    private final String path;
    private final String key;
    private String etag;
    private int changes;

    Watched(ApiClient api, ExecutorService threads, TableLedger table, int size) throws Exception {
      this.api = api;
      this.threads = threads;
      this.path = "/values/" + table.topic;
      table.replace(table.drawPrices(size));
      this.key = List.copyOf(table.values().keySet()).getFirst();
      this.etag = json(api.get(path)).required("etag").asString();
    }

    double millisPerChange(Process node) throws Exception {
      Duration before = node.info().totalCpuDuration().orElseThrow();
      for (int i = 0; i < CHANGES_PER_RUN; i++) {
        change(String.valueOf(++changes));
      }
      Duration used = node.info().totalCpuDuration().orElseThrow().minus(before);
      return used.toMillis() / (double) CHANGES_PER_RUN;
    }

    private void change(String price) throws Exception {
      String watch = path + "?changes=true&after=" + URLEncoder.encode(etag, UTF_8);
      List<Future<JsonNode>> watchers =
          Stream.generate(() -> threads.submit(() -> json(api.get(watch))))
              .limit(WATCHERS)
              .toList();
      String body = JsonMapper.shared().writeValueAsString(Map.of("values", Map.of(key, price)));
      var _ = json(api.call("PATCH", path, body));
      for (Future<JsonNode> watcher : watchers) {
        JsonNode update = watcher.get();
        assertThat(update.required("values").required(key).asString()).isEqualTo(price);
        etag = update.required("etag").asString();
      }
    }

    private static JsonNode json(HttpResponse<String> response) {
      assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
      return JsonMapper.shared().readTree(response.body());
    }
  }
}
