package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.released.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A launched member returns to a backlog of single-message envelopes, a hundred in each topic. Its
 * hub has pruned twenty, and new ones arrive meanwhile. Its heap is that of a node with 512 MiB.
 *
 * <p>{@code -Dorder.envelopes=100000,1000000} sets the sizes of the runs. It needs Linux.
 */
@Tag("long")
final class OrderBenchmarkIT {
  private static final int PRUNED = 20;
  private static final int ENVELOPES_PER_TOPIC = 100;
  private static final int NEW_PER_SECOND = 20;
  private static final String SETTINGS = "retention: {size: 4GiB}\n";

  @TempDir Path folder;

  @Test
  void onlyPrunedMessagesAreMissingAndNoneIsLate() throws Exception {
    List<Result> results = new ArrayList<>();
    for (String size : System.getProperty("order.envelopes", "10000,100000").split(",", -1)) {
      assertThat(size).as("order.envelopes").matches("\\d{4,7}");
      results.add(run(Integer.parseInt(size)));
      System.out.println(results.getLast());
    }
    if (results.size() > 1) {
      Result small = results.getFirst();
      Result large = results.getLast();
      System.out.printf(
          Locale.ROOT,
          "%.1f times the envelopes take %.1f times as long, and %.1f times the CPU time%n",
          (double) large.envelopes() / small.envelopes(),
          large.seconds() / small.seconds(),
          large.cpuSeconds() / small.cpuSeconds());
    }

    assertThat(results)
        .allSatisfy(it -> {
          assertThat(it.missing()).isEqualTo(PRUNED);
          assertThat(it.late()).isZero();
          assertThat(it.peakMib()).isLessThanOrEqualTo(512);
        });
  }

  private record Result(
      int envelopes,
      long newOnes,
      long missing,
      long late,
      double seconds,
      double cpuSeconds,
      long peakMib) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%,d envelopes and %,d new ones: %d missing, %d late, %.1f s, %.1f s of CPU time, at most"
              + " %d MiB",
          envelopes,
          newOnes,
          missing,
          late,
          seconds,
          cpuSeconds,
          peakMib);
    }
  }

  private Result run(int envelopes) throws Exception {
    Path root = Files.createTempDirectory(folder, "run");
    try (Program program = Program.current(root);
        Site hub = new Site(root, "hub", Wire.PLAIN);
        Site shop = new Site(root, "shop", Wire.PLAIN);
        Site mill = new Site(root, "mill", Wire.PLAIN)) {
      hub.found();
      hub.start();
      mill.join(hub);
      shop.join(hub);
      BulkOrigin origin = new BulkOrigin(mill, Math.max(PRUNED, envelopes / ENVELOPES_PER_TOPIC));
      Reader reader = new Reader(shop, origin.topics);
      BulkOrigin.importInto(hub, origin.sign(origin.topics));
      shop.start();
      shop.waitUntil("knows each stream", () -> reader.read() == origin.signed);
      shop.stop();
      storeAndPrune(hub, origin.sign(PRUNED));

      program.startNodeWith(SETTINGS, hub.name, hub.address.port(), "").awaitReady(1);
      origin.fill(hub, envelopes - PRUNED);

      Program.Node member =
          program.startNodeWith(
              SETTINGS, shop.name, shop.address.port(), "--bootstrap " + hub.address);
      return measure(envelopes, member.awaitReady(1).run().process(), hub, origin, reader);
    }
  }

  /** No key of the configuration makes a store this small, so the hub runs in this process. */
  private static void storeAndPrune(Site hub, List<Transaction> envelopes) throws Exception {
    BulkOrigin.importInto(hub, envelopes);
    BulkOrigin.awaitIndexed(hub, envelopes.getLast());
    BulkOrigin.importInto(hub, List.of(Transaction.of("the newest".getBytes(UTF_8))));
    hub.stop();
    hub.configure(it -> it.retention = it.retention.withOthersCount(1));
    hub.start();
    hub.waitUntil("prunes", () -> !hub.has(envelopes.getLast().id().hex()));
    hub.stop();
  }

  private static Result measure(
      int envelopes, Process member, Site hub, BulkOrigin origin, Reader reader) throws Exception {
    long began = System.nanoTime();
    Duration cpuBefore = member.info().totalCpuDuration().orElseThrow();
    long backlog = origin.signed;
    reader.backlog = backlog;
    reader.backlogReadAt = began;
    while (reader.delivered < origin.signed - PRUNED) {
      long before = reader.delivered;
      reader.site.waitUntil(
          "delivers more than " + before + " messages",
          () -> {
            long due = NEW_PER_SECOND * (System.nanoTime() - began) / 1_000_000_000;
            for (int i = 0;
                i < NEW_PER_SECOND && origin.signed - backlog < due && reader.isBehind();
                i++) {
              hub.post("/transactions", origin.next().bytes());
            }
            return reader.read() > before;
          });
      assertThat(Duration.ofNanos(System.nanoTime() - reader.backlogReadAt))
          .as("the time without progress in the backlog")
          .isLessThan(Site.TIMEOUT.multipliedBy(2));
    }
    Duration cpu = member.info().totalCpuDuration().orElseThrow().minus(cpuBefore);
    return new Result(
        envelopes,
        origin.signed - backlog,
        reader.missing,
        reader.late,
        (System.nanoTime() - began) / 1e9,
        cpu.toMillis() / 1e3,
        peakMib(member));
  }

  static long peakMib(Process process) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
        .filter(line -> line.startsWith("VmHWM"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
        .findFirst()
        .orElseThrow();
  }

  /** An application that requires each message to follow its predecessor, or to call it missing. */
  private static final class Reader {
    final Site site;
    long delivered;
    long missing;
    long late;
    long backlogReadAt;

    /**
     * The number of messages that existed when the member returned, and those of them delivered.
     */
    long backlog = Long.MAX_VALUE;

    private long ofBacklog;
    private final long[] numbers;

    Reader(Site site, int topics) {
      this.site = site;
      this.numbers = new long[topics];
    }

    boolean isBehind() {
      return ofBacklog < backlog - PRUNED;
    }

    /** Reads a page, and returns the number of messages so far. */
    long read() throws Exception {
      site.nextMessages().forEach(this::check);
      return delivered;
    }

    private void check(JsonNode message) {
      long index = Long.parseLong(message.required("text").asString());
      delivered++;
      if (index < backlog) {
        ofBacklog++;
        backlogReadAt = System.nanoTime();
      }
      if (!message.required("order").asString().equals("next")) {
        late++;
        return;
      }
      long skipped =
          message
              .path("missing")
              .valueStream()
              .mapToLong(it -> it.required("last").asLong() - it.required("first").asLong() + 1)
              .sum();
      int topic = (int) (index % numbers.length);
      missing += skipped;
      numbers[topic] += skipped + 1;
      assertThat(message.required("number").asLong()).as("%s", message).isEqualTo(numbers[topic]);
    }
  }
}
