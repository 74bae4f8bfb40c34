package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.sinks.Destination.Entry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills node, brokers and sinks at random, like {@code kill -9}, while an application submits.
 *
 * <p>{@code -Dchaos.seconds=60} is shorter than the usual ten minutes, {@code -Dseed=7} repeats the
 * order of the kills.
 */
@Tag("long")
final class ChaosIT {

  private static final int SECONDS = Integer.getInteger("chaos.seconds", 600);
  private static final long SEED = Seeds.next(1);

  /** 50 transactions a second. */
  private static final int SUBMITTED_TOGETHER = 5;

  private static final int PAUSE_MILLIS = 100;

  private static final int MAX_MILLIS_DOWN = 3_000;
  private static final int MAX_MILLIS_BETWEEN = 8_000;

  /** As docs/develop/sinks.md says. */
  private static final int MAX_REPEATED = 256;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  private final SplittableRandom kill = new SplittableRandom(SEED);
  private final SplittableRandom fault = new SplittableRandom(SEED);
  private final Map<String, Program> programs = new LinkedHashMap<>();
  private final Map<String, Destination> destinations = new LinkedHashMap<>();
  private final Map<String, Integer> kills = new TreeMap<>();

  @AfterEach
  void end() {
    programs.values().forEach(Program::close);
    destinations.values().forEach(Destination::close);
  }

  @Test
  void sinksMissNothingWhileProgramsAreKilled() throws Exception {
    Path dataFolder = root.resolve("node");
    programs.put("node", Program.node(dataFolder, root.resolve("node.log")));
    add(new FileDestination(root.resolve("files")));
    add(new WebhookDestination(this::unreliable));
    add(KafkaDestination.start(root.resolve("kafka")));
    if (NatsDestination.isInstalled()) {
      add(NatsDestination.start(root.resolve("nats")));
    }
    for (Destination each : destinations.values()) {
      programs.put("sink to " + each.section(), Program.sink(root, dataFolder, each));
    }

    List<Entry> accepted;
    try (PeerClient client = PeerClient.builder().dataFolder(dataFolder).build()) {
      accepted = submitDuringKills(client);
    }
    Map<String, Integer> repeated = new TreeMap<>();
    for (Destination each : destinations.values()) {
      repeated.put(each.section(), requireAll(accepted, each));
    }

    System.out.printf(
        "%d transactions in %d s, seed %d, kills %s, repeated %s%n",
        accepted.size(), SECONDS, SEED, kills, repeated);
    repeated.remove("webhook");
    assertThat(repeated.values()).as("repetitions outside of webhooks").containsOnly(0);
  }

  private void add(Destination destination) {
    destinations.put(destination.section(), destination);
    destination.server().ifPresent(server -> programs.put(destination.section(), server));
  }

  /** Refuses some requests, and loses some answers. */
  private int unreliable() {
    int chance = fault.nextInt(500);
    return chance == 0 ? 503 : chance == 1 ? WebhookDestination.LOST : 200;
  }

  /** Returns the accepted transactions in the node's order. */
  private List<Entry> submitDuringKills(PeerClient client) throws Exception {
    List<CompletionStage<Receipt>> submitted = new ArrayList<>();
    Map<Program, Instant> down = new HashMap<>();
    Instant end = Instant.now().plusSeconds(SECONDS);
    Instant nextKill = Instant.now();
    for (Instant now = Instant.now(); now.isBefore(end); now = Instant.now()) {
      for (int i = 0; i < SUBMITTED_TOGETHER; i++) {
        submitted.add(client.submit(("order " + submitted.size()).getBytes(UTF_8)));
      }
      if (now.isAfter(nextKill)) {
        List<Map.Entry<String, Program>> all = List.copyOf(programs.entrySet());
        Map.Entry<String, Program> victim = all.get(kill.nextInt(all.size()));
        victim.getValue().kill();
        kills.merge(victim.getKey(), 1, Integer::sum);
        down.putIfAbsent(victim.getValue(), now.plusMillis(kill.nextInt(MAX_MILLIS_DOWN)));
        nextKill = now.plusMillis(kill.nextInt(MAX_MILLIS_BETWEEN));
      }
      start(down, now);
      Thread.sleep(PAUSE_MILLIS);
    }
    start(down, Instant.MAX);

    List<Entry> accepted = new ArrayList<>();
    for (CompletionStage<Receipt> each : submitted) {
      Receipt receipt = each.toCompletableFuture().get(3, TimeUnit.MINUTES);
      accepted.add(new Entry(receipt.sequence(), receipt.hash()));
    }
    accepted.sort(Comparator.comparingLong(Entry::sequence));
    return accepted;
  }

  /** Starts programs that have been down for long enough. */
  private void start(Map<Program, Instant> down, Instant now) throws Exception {
    for (Map.Entry<Program, Instant> each : List.copyOf(down.entrySet())) {
      if (!now.isBefore(each.getValue())) {
        down.remove(each.getKey());
        each.getKey().start();
      }
    }
  }

  /** Waits for all transactions in their order, and returns how many came again. */
  private static int requireAll(List<Entry> accepted, Destination destination) throws Exception {
    await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(5))
        .ignoreExceptions()
        .until(() -> destination.entries().contains(accepted.getLast()));
    Map<String, Integer> places = new HashMap<>();
    List<Entry> first = new ArrayList<>();
    int repeated = 0;
    for (Entry each : destination.entries()) {
      Integer place = places.putIfAbsent(each.hash(), first.size());
      if (place == null) {
        first.add(each);
      } else {
        repeated++;
        assertThat(first.size() - place)
            .as("distance of a repetition in " + destination.section())
            .isLessThanOrEqualTo(MAX_REPEATED);
      }
    }
    assertThat(first).as(destination.section()).isEqualTo(accepted);
    return repeated;
  }
}
