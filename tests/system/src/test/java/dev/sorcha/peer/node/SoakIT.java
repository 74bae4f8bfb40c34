package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.seeds.Seeds;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs three launched nodes under load for {@code -Dsoak.seconds}, while two of them are killed,
 * stopped and frozen at random. The third runs throughout, so that a leak would show in it.
 */
@Tag("long")
final class SoakIT {
  private static final Duration DURATION = Duration.ofSeconds(Long.getLong("soak.seconds", 240));

  /** The share of requests that must succeed (SC-007). */
  private static final double AVAILABILITY = 0.999;

  /**
   * Memory that a node may add between the second and the last quarter of the soak. It covers
   * compiled code and the set of a million IDs, which fills during the first hours.
   */
  private static final long MEMORY_ALLOWANCE = 48L << 20;

  /** Pools of threads and connections vary by a few. */
  private static final int COUNT_ALLOWANCE = 8;

  @TempDir Path root;

  private final List<SoakNode> nodes = new ArrayList<>();
  private final List<SoakNode.Usage> samples = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(Seeds.next(47));

  private enum Fault {
    KILL,
    STOP,
    FREEZE,
    KILL_BOTH
  }

  @Test
  void nothingIsLostAndNothingGrowsUnderRandomFaults() throws Exception {
    try {
      for (String name : List.of("steady", "second", "third")) {
        nodes.add(new SoakNode(name, root, nodes));
      }
      try (SoakLoad load = new SoakLoad(nodes, random.split())) {
        int faults = 0;
        for (long end = System.nanoTime() + DURATION.toNanos();
            System.nanoTime() < end && load.problems.isEmpty();
            faults++) {
          watch(random.nextInt(3, 15));
          inject(Fault.values()[random.nextInt(Fault.values().length)]);
        }
        load.stopSubmitting();
        awaitEveryDelivery(load);
        judge(load, faults);
      }
    } finally {
      nodes.forEach(SoakNode::close);
    }
  }

  private void inject(Fault fault) throws IOException, InterruptedException {
    SoakNode victim = nodes.get(random.nextInt(1, nodes.size()));
    List<SoakNode> victims =
        fault == Fault.KILL_BOTH ? nodes.subList(1, nodes.size()) : List.of(victim);
    int seconds = random.nextInt(1, fault == Fault.FREEZE ? 40 : 10);
    System.out.println(
        Instant.now()
            + " "
            + fault
            + " "
            + victims.stream().map(it -> it.name).toList()
            + " for "
            + seconds
            + " s");
    for (SoakNode each : victims) {
      switch (fault) {
        case KILL, KILL_BOTH -> each.kill();
        case STOP -> each.stop();
        case FREEZE -> each.freeze();
      }
    }
    watch(seconds);
    for (SoakNode each : victims) {
      if (fault == Fault.FREEZE) {
        each.thaw();
      } else {
        each.start();
      }
    }
  }

  /** Samples the steady node once a second, for this many seconds. */
  private void watch(int seconds) throws IOException {
    long liveBytes = nodes.getFirst().liveBytes();
    int wanted = samples.size() + seconds;
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .forever()
        .until(() -> samples.add(nodes.getFirst().usage(liveBytes)) && samples.size() == wanted);
  }

  private void awaitEveryDelivery(SoakLoad load) {
    await()
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> {
          assertThat(load.missing())
              .allSatisfy((node, count) -> assertThat(count).as("missing on %s", node).isZero());
          for (SoakNode node : nodes) {
            JsonNode queue =
                JsonMapper.shared()
                    .readTree(
                        node.send("/queue?limit=1", Optional.empty())
                            .map(HttpResponse::body)
                            .orElse(new byte[0]));
            assertThat(queue.path("waiting").asInt(-1)).as("outbox of %s", node.name).isZero();
            assertThat(queue.path("deadLetters").asInt(-1))
                .as("dead letters of %s", node.name)
                .isZero();
          }
        });
  }

  private void judge(SoakLoad load, int faults) {
    SoakNode.Usage early = medianOfQuarter(1);
    SoakNode.Usage late = medianOfQuarter(3);
    long requests = load.requests.sum();
    System.out.printf(
        "Soak: %d faults, %d accepted, %d of %d requests failed; second quarter %s, last quarter"
            + " %s%n",
        faults, load.accepted.size(), load.failures.sum(), requests, early, late);
    SoftAssertions.assertSoftly(all -> {
      all.assertThat(load.problems).isEmpty();
      all.assertThat(load.accepted).isNotEmpty();
      all.assertThat(1 - load.failures.doubleValue() / requests)
          .as("availability")
          .isGreaterThanOrEqualTo(AVAILABILITY);
      all.assertThat(late.memoryBytes())
          .as("memory")
          .isLessThanOrEqualTo(early.memoryBytes() + MEMORY_ALLOWANCE);
      all.assertThat(late.threads())
          .as("threads")
          .isLessThanOrEqualTo(early.threads() + COUNT_ALLOWANCE);
      all.assertThat(late.openFiles())
          .as("open files")
          .isLessThanOrEqualTo(early.openFiles() + COUNT_ALLOWANCE);
    });
  }

  /** The median usage in a quarter of the soak, counted from 0. */
  private SoakNode.Usage medianOfQuarter(int quarter) {
    List<SoakNode.Usage> part =
        samples.subList(samples.size() * quarter / 4, samples.size() * (quarter + 1) / 4);
    return new SoakNode.Usage(
        median(part, SoakNode.Usage::memoryBytes),
        median(part, SoakNode.Usage::threads),
        median(part, SoakNode.Usage::openFiles));
  }

  private static long median(List<SoakNode.Usage> part, ToLongFunction<SoakNode.Usage> figure) {
    return part.stream().mapToLong(figure).sorted().toArray()[part.size() / 2];
  }
}
