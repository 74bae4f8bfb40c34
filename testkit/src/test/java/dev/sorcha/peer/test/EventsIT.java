package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the event logs of real nodes. */
@Tag("system")
final class EventsIT {

  @RegisterExtension final TestNetwork network = TestNetwork.of(2).withApi();

  private void awaitEvents(String kind, String... words) {
    await()
        .atMost(TestNode.TIMEOUT)
        .untilAsserted(() ->
            assertThat(CommandRun.of(network.node(0), "events", "--kind", kind).out())
                .contains(words));
  }

  @Test
  void showsPeersTransactionsAndActionsAfterARestart() {
    TestNode alder = network.node(0);
    String birch = network.node(1).id().substring(0, 10);
    assertThat(CommandRun.of(alder, "events").out())
        .contains("node-started", "state-changed", "peer-up", birch);
    alder.submit(new byte[] {1, 2, 3});
    assertThat(CommandRun.of(alder, "peers", "refresh").exitCode()).isZero();
    awaitEvents("transaction", "transactions", "accepted=1", "in-custody=1");
    awaitEvents("action", "what=peers refresh");

    network.kill(1);
    awaitEvents("disconnected", "peer-down", birch);
    network.restart(0);
    assertThat(CommandRun.of(alder, "events", "--limit", "1000", "--output", "json").lines())
        .anyMatch(line -> line.contains("\"code\":\"peer-down\""))
        .anyMatch(line -> line.contains("\"code\":\"node-stopping\""))
        .filteredOn(line -> line.contains("\"code\":\"node-started\""))
        .hasSize(2);
  }
}
