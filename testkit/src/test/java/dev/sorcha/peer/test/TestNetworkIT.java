package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
@Tag("system")
final class TestNetworkIT {

  @RegisterExtension static final TestNetwork network = TestNetwork.of(5);

  private static byte[] order(String text) {
    return text.getBytes(UTF_8);
  }

  @Test
  void transactionsCrossAPartitionOnlyAfterItIsHealed() throws Exception {
    network.partition(0, 1);
    String order = network.node(0).submit(order("apart"));
    network.awaitAt(order, 0, 1);
    Thread.sleep(300);
    for (int other : new int[] {2, 3, 4}) {
      assertThat(network.node(other).find(order)).isEmpty();
    }
    assertThat(network.report())
        .contains("1 of 1 transactions are not on every node")
        .contains("from alder lacks at cedar (apart), dogwood (apart), elm (apart)");

    network.heal();
    network.awaitEverywhere(order);
    assertThat(network.node(4).find(order)).contains(order("apart"));
    assertThat(network.report()).contains("0 of 1 transactions");
  }

  @Test
  void delayHoldsUpEveryTransaction() {
    network.delay(Duration.ofMillis(400));
    long before = System.nanoTime();
    network.awaitEverywhere(network.node(2).submit(order("late")));
    assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(Duration.ofMillis(400));
  }

  @Test
  void restartedNodeGetsWhatItMissed() {
    String before = network.node(3).submit(order("before"));
    network.awaitEverywhere(before);
    String id = network.node(3).id();
    network.kill(3);
    String missed = network.node(0).submit(order("missed"));
    network.awaitEverywhere(missed);
    assertThat(network.report()).contains("lacks at dogwood (killed)").contains("dogwood: killed");

    network.restart(3);
    network.awaitEverywhere(missed);
    assertThat(network.node(3).id()).isEqualTo(id);
    assertThat(network.node(3).find(before)).isPresent();
  }

  /** Other programs may use the machine, so the best of several starts counts. */
  @Test
  void fiveLinkedNodesStartWithinASecond() {
    List<Duration> starts = new ArrayList<>();
    do {
      long before = System.nanoTime();
      try (TestNetwork further = TestNetwork.of(5).start()) {
        starts.add(Duration.ofNanos(System.nanoTime() - before));
        assertThat(further.nodes()).hasSize(5);
      }
    } while (Collections.min(starts).compareTo(Duration.ofSeconds(1)) >= 0 && starts.size() < 10);
    assertThat(Collections.min(starts)).as("of %s", starts).isLessThan(Duration.ofSeconds(1));
  }

  @Test
  void portOfAStoppedNodeStaysClaimedUntilItsNetworkIsClosed() throws Exception {
    int port;
    try (TestNetwork other = TestNetwork.of(1).withApi().start()) {
      port = other.node(0).api().orElseThrow().getPort();
      other.kill(0);
      assertThatThrownBy(() -> new DatagramSocket(port, InetAddress.getLoopbackAddress()).close())
          .isInstanceOf(BindException.class);
    }
    new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
  }

  @Test
  void secondStartForgetsPartitionsAndSubmissions() {
    TestNetwork twice = TestNetwork.of(2);
    try (TestNetwork first = twice.start()) {
      first.partition(0);
      first.node(0).submit(order("first"));
    }
    try (TestNetwork second = twice.start()) {
      second.awaitEverywhere(second.node(0).submit(order("second")));
      assertThat(second.report()).contains("0 of 1 transactions");
    }
  }
}
