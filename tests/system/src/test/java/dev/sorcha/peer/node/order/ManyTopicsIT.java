package dev.sorcha.peer.node.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.released.Program;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A launched node with a topic for each of 100,000 tills. */
@Tag("long")
final class ManyTopicsIT {
  private static final int TOPICS = 100_000;
  private static final int SUBSCRIBERS = 12;
  private static final double MAX_IDLE_PERCENT = 5;

  /** It is longer than the interval of the periodic garbage collection. */
  private static final Duration SAMPLE = Duration.ofSeconds(30);

  @Test
  void nodeListsEveryTopicAndThenRests(@TempDir Path folder) throws Exception {
    try (Program program = Program.current(folder);
        Site hub = new Site(folder, "hub", Wire.PLAIN);
        Site mill = new Site(folder, "mill", Wire.PLAIN)) {
      hub.found();
      Process node =
          program.startNode(hub.name, hub.address.port(), "").awaitReady(1).run().process();
      mill.join(hub);
      new BulkOrigin(mill, TOPICS).fill(hub, TOPICS);

      assertThat(namesInAllPages(hub, "till.*"))
          .isEqualTo(IntStream.range(0, TOPICS).mapToObj(i -> "till." + i).sorted().toList());
      assertThat(namesInAllPages(hub, "till.7,orders.*")).containsExactly("till.7");
      assertThat(hub.get("/topics").required("truncated").asBoolean()).isTrue();
      awaitRestWithSubscribers(hub, node);
    }
  }

  private static List<String> namesInAllPages(Site hub, String filter) throws Exception {
    List<String> names = new ArrayList<>();
    for (String after = ""; ; ) {
      JsonNode page = hub.get("/topics?limit=1000&topics=" + filter + after);
      page.required("topics").forEach(topic -> names.add(topic.required("name").asString()));
      if (!page.has("next")) {
        return names;
      }
      after = "&after=" + page.required("next").asString();
    }
  }

  private static void awaitRestWithSubscribers(Site hub, Process node) throws Exception {
    List<String> filters = List.of("*", "till.*", "till.7", "orders.*");
    List<InputStream> streams = new ArrayList<>();
    try {
      for (int i = 0; i < SUBSCRIBERS; i++) {
        String filter = filters.get(i % filters.size());
        streams.add(hub.stream("/messages/stream?subscriber=app-" + i + "&topics=" + filter));
      }
      // The compilers go on for a while after the load.
      await().atMost(Site.TIMEOUT).until(() -> cpuPercent(node), it -> it < MAX_IDLE_PERCENT);
    } finally {
      for (InputStream stream : streams) {
        stream.close();
      }
    }
  }

  private static double cpuPercent(Process node) throws InterruptedException {
    Duration before = node.info().totalCpuDuration().orElseThrow();
    assertThat(node.waitFor(SAMPLE)).as("the node has ended").isFalse();
    Duration used = node.info().totalCpuDuration().orElseThrow().minus(before);
    double percent = 100.0 * used.toMillis() / SAMPLE.toMillis();
    System.out.printf(
        Locale.ROOT, "idle with %,d topics: %.1f%% of a processor%n", TOPICS, percent);
    return percent;
  }
}
