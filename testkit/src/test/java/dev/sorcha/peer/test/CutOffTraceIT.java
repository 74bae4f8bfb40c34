package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.link.LinkConfig;
import dev.sorcha.peer.core.trace.TraceConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The output of {@code trace} at one of five nodes: every hop with its delay. During a partition,
 * it also names the missing nodes with the reason.
 */
@Tag("system")
final class CutOffTraceIT {

  /** Finds a silent link within 2 s in place of 20 s. */
  private static final LinkConfig HASTY =
      LinkConfig.DEFAULT
          .withGrowthPause(Duration.ofSeconds(2))
          .withQuiet(Duration.ofSeconds(1))
          .withPingInterval(Duration.ofMillis(500));

  /** {@code 1a2b3c4d5e 3.1 ms 3.1 ms received (± 0.2 ms) via birch}. */
  private static final String HOP =
      " +%s +\\d+\\.\\d ms +\\d+\\.\\d ms +received \\(± \\d+\\.\\d ms\\) via \\w+";

  @RegisterExtension
  final TestNetwork network =
      TestNetwork.of(5)
          .withApi()
          .with((number, changes) -> {
            changes.link = HASTY;
            changes.trace = TraceConfig.DEFAULT.withShares(true);
          });

  private List<String> trace(String hash) {
    return CommandRun.of(network.node(0), "trace", hash).lines();
  }

  private static String shortId(TestNode node) {
    return node.id().substring(0, 10);
  }

  private void awaitHops(String hash, List<TestNode> nodes) {
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() -> {
          List<String> lines = trace(hash);
          for (TestNode node : nodes) {
            String hop = HOP.formatted(shortId(node));
            assertThat(lines).anyMatch(line -> line.matches(hop));
          }
        });
  }

  @Test
  void traceShowsDelaysAndReasonsForMissingNodes() {
    TestNode alder = network.node(0);
    List<TestNode> near = network.nodes().subList(1, 3);
    List<TestNode> far = network.nodes().subList(3, 5);
    awaitHops(alder.submit("said in one network".getBytes(UTF_8)), network.nodes().subList(1, 5));

    network.partition(3, 4);
    String onOneSide = alder.submit("said on one side".getBytes(UTF_8));
    awaitHops(onOneSide, near);
    for (TestNode node : far) {
      // The partition exists, but the node has not noticed it.
      String row = shortId(node) + " +unknown +.*(no sign of a copy|not acknowledged).*";
      assertThat(trace(onOneSide)).anyMatch(line -> line.matches(row));
    }

    network.await(() -> alder.status().reachable() == near.size());
    List<String> lines = trace(onOneSide);
    for (TestNode node : far) {
      String row =
          shortId(node)
              + " +unknown +.*(unreachable|not linked to this node), last contact \\d+ s ago.*";
      assertThat(lines)
          .noneMatch(line -> line.matches(HOP.formatted(shortId(node))))
          .anyMatch(line -> line.matches(row));
    }

    network.heal();
    awaitHops(onOneSide, far);
  }
}
