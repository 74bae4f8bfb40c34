package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.client.Wait;
import dev.sorcha.peer.seeds.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares two private networks of three launched nodes, which take turns. In one of them, each
 * node has a Java validator that accepts everything over HTTP.
 */
@Tag("long")
final class ValidationBenchmarkIT {

  private static final int NODES = 3;
  private static final int IN_FLIGHT = 1_024;
  private static final int SIZE_BYTES = 1_024;
  private static final int PER_RUN = Integer.getInteger("validation.transactions", 50_000);
  private static final int WARM_UP_PAIRS = Integer.getInteger("validation.warmUpPairs", 4);
  private static final int PAIRS = Integer.getInteger("validation.pairs", 7);
  private static final int SINGLES_PER_RUN = PER_RUN / 250;
  private static final double MIN_RATIO = 0.7;

  private final NodeApi api = new NodeApi();
  private final SplittableRandom random = new SplittableRandom(Seeds.next(125));

  /** A rate per second, and the median times in milliseconds until one disk or all have a copy. */
  private record Run(double rate, double firstMillis, double allMillis) {}

  @Test
  void validatingNodesCarryMostOfTheRate(@TempDir Path folder) throws Exception {
    try (Program program = Program.current(folder);
        Network plain = new Network(program, "plain", false);
        Network validating = new Network(program, "validating", true)) {
      List<Run> without = new ArrayList<>();
      List<Run> with = new ArrayList<>();
      for (int pair = -WARM_UP_PAIRS; pair < PAIRS; pair++) {
        // The networks take turns to go first, because the nodes are still warming up.
        boolean isPlainFirst = pair % 2 == 0;
        Run first = (isPlainFirst ? plain : validating).measure();
        Run second = (isPlainFirst ? validating : plain).measure();
        if (pair >= 0) {
          without.add(isPlainFirst ? first : second);
          with.add(isPlainFirst ? second : first);
        }
      }
      double ratio = report("with validators", with).rate() / report("without", without).rate();
      System.out.printf(Locale.ROOT, "ratio of the rates: %.2f%n", ratio);
      assertThat(ratio).isGreaterThanOrEqualTo(MIN_RATIO);
    }
  }

  private static Run report(String name, List<Run> runs) {
    Run medians =
        new Run(
            median(runs.stream().mapToDouble(Run::rate).toArray()),
            median(runs.stream().mapToDouble(Run::firstMillis).toArray()),
            median(runs.stream().mapToDouble(Run::allMillis).toArray()));
    System.out.printf(
        Locale.ROOT,
        "%s: %,.0f per second %s; one at a time, %.2f ms for one disk and %.2f ms for all%n",
        name,
        medians.rate(),
        runs.stream().map(run -> Math.round(run.rate())).toList(),
        medians.firstMillis(),
        medians.allMillis());
    return medians;
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }

  private byte[] nextTransaction() {
    byte[] bytes = new byte[SIZE_BYTES];
    random.nextBytes(bytes);
    return bytes;
  }

  private final class Network implements AutoCloseable {
    private final List<Program.Node> nodes = new ArrayList<>();
    private final List<Peer> validators = new ArrayList<>();
    private final Peer producer;
    private long submitted;

    Network(Program program, String name, boolean validates) throws Exception {
      String settings = "transaction-distribution: {validate: " + validates + "}\n";
      program.output("network create " + name + " --data-dir " + name + 0);
      for (int i = 0; i < NODES; i++) {
        String join = i == 0 ? "" : "--join " + invite("member-" + i);
        Program.Node node = program.startNodeWith(settings, name + i, 0, join).awaitReady(1);
        nodes.add(node);
        if (validates) {
          validators.add(PeerClient.builder().dataFolder(node.dataDir()).build());
          validators.getLast().validate(_ -> true);
        }
      }
      api.awaitMesh(nodes);
      producer = PeerClient.builder().dataFolder(nodes.getFirst().dataDir()).build();
    }

    private String invite(String name) throws Exception {
      return api.post(nodes.getFirst(), "/network/invitations", "{\"name\":\"" + name + "\"}")
          .required("invitation")
          .asString();
    }

    Run measure() throws Exception {
      return new Run(rate(), millisEach(Wait.none()), millisEach(Wait.copies(NODES)));
    }

    /** The time ends when every node has stored everything. */
    private double rate() throws Exception {
      Semaphore room = new Semaphore(IN_FLIGHT);
      List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
      long start = System.nanoTime();
      for (int i = 0; i < PER_RUN; i++) {
        room.acquire();
        receipts.add(
            producer
                .submit(nextTransaction())
                .whenComplete((_, _) -> room.release())
                .toCompletableFuture());
      }
      receipts.forEach(CompletableFuture::join);
      submitted += PER_RUN;
      for (Program.Node node : nodes) {
        await()
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(20))
            .atMost(Program.TIMEOUT)
            .until(() -> api.lastSequence(node) >= submitted);
      }
      return PER_RUN * 1e9 / (System.nanoTime() - start);
    }

    private double millisEach(Wait wait) {
      double[] millis = new double[SINGLES_PER_RUN];
      for (int i = 0; i < millis.length; i++) {
        long start = System.nanoTime();
        producer.submit(nextTransaction(), wait).toCompletableFuture().join();
        millis[i] = (System.nanoTime() - start) / 1e6;
      }
      submitted += millis.length;
      return median(millis);
    }

    @Override
    public void close() {
      producer.close();
      validators.forEach(Peer::close);
    }
  }
}
