package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.service.subscribers.SubscriberControl;
import dev.sorcha.peer.client.FailurePolicy;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.TopicSubscriber;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.local.LocalPeers;
import dev.sorcha.peer.store.delivery.RejectionRows;
import dev.sorcha.peer.store.sql.Sql;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One origin sends more unusable messages than the node has room for. */
@Tag("system")
@Timeout(300)
final class ExcessRejectionsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String FINDING = "subscriber.rejected-without-copy";

  /** An origin's share holds two of these messages, and the room that is left three. */
  private static final int SCAN_BYTES = 8 << 20;

  private static final int SCANS = 4;

  @RegisterExtension final TestNetwork network = TestNetwork.of(2).withApi();

  private final Queue<String> stored = new ConcurrentLinkedQueue<>();

  @Test
  void faultyOriginStopsTheSalesOfAnotherUnlessTheSubscriberCountsTheExcess() throws Exception {
    TestNode faulty = network.node(0);
    leaveRoomFor(3 * SCAN_BYTES);
    for (int i = 0; i < SCANS; i++) {
      faulty.publish("sales.faulty", OutgoingMessage.of(new byte[SCAN_BYTES]));
    }
    network.node(1).publish("sales.sound", "unusable");
    network.awaitAt(network.node(1).publish("sales.sound", "tea"), 0);

    try (Peer peer = new LocalPeers(faulty::peer).connect()) {
      consume(peer.topic("sales.*").subscriber("counting").countExcessRejections());

      await().atMost(TIMEOUT).until(() -> stored.remove("tea"));
      assertThat(status().view().rejected()).as("with the other origin's").isEqualTo(3);
      assertThat(status().view().rejectedWithoutCopy()).isEqualTo(SCANS - 2);
      assertThat(CommandRun.of(faulty, "subscribers", "rejected", "counting").err())
          .contains("2 items of " + faulty.id().substring(0, 10) + " had no room for a copy");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(health()).contains(FINDING, "counting has rejected 2 items of "));

      LocalApi.call(faulty, "POST", "/subscribers/counting/rejections/discard", "{\"all\":true}");
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(health()).doesNotContain(FINDING));

      consume(peer.topic("sales.*").subscriber("control"));
      await()
          .atMost(TIMEOUT)
          .until(() -> status().view().rejected() == SCANS - 1 && status().view().behind() == 3);
      String next = "{\"position\":" + status().next().orElseThrow().sequence() + "}";
      assertThat(LocalApi.call(faulty, "POST", "/subscribers/control/rejections", next))
          .contains("TOO_MANY_REJECTIONS");
      assertThat(stored).isEmpty();

      assertThat(
              LocalApi.call(
                  faulty, "POST", "/subscribers/control/rejections?countExcess=true", next))
          .startsWith("200")
          .contains("\"count\":0");
      // Otherwise closing would wait for the consumer's refused request.
      LocalApi.call(faulty, "POST", "/subscribers/control/rejections/discard", "{\"all\":true}");
    }
  }

  /** Gives another subscriber a huge rejection, because real ones would take a minute. */
  private void leaveRoomFor(int bytes) throws SQLException {
    TestNode node = network.node(0);
    try (Peer peer = node.connect()) {
      peer.subscriber("earlier").consume(_ -> {}).close();
    }
    node.peer().close();
    try (var on =
        DriverManager.getConnection("jdbc:sqlite:" + node.dataFolder().resolve("tx_queue.db"))) {
      Sql.update(
          on,
          "INSERT INTO rejections (subscriber, position, hash, size_bytes, received_at,"
              + " index_entry, reason, rejected_at, is_retrying) VALUES ('earlier', 1,"
              + " zeroblob(32), ?, 0, x'', '', 0, 0)",
          RejectionRows.MAX_BYTES - bytes);
    }
    network.restart(0);
  }

  private void consume(TopicSubscriber subscriber) {
    subscriber
        .startAfter(0)
        .onFailure(FailurePolicy.rejectAfter(1))
        .consume(message -> {
          if (message.bytes().length > 3) {
            throw new IOException("not a sale");
          }
          stored.add(message.text());
        });
  }

  /** Returns the first subscriber by name, which is the control once that exists. */
  private SubscriberControl.Status status() {
    return NodeServices.of(network.node(0).peer()).subscriberControl().list().getFirst();
  }

  private String health() throws IOException, InterruptedException {
    return LocalApi.call(network.node(0), "GET", "/health", "");
  }
}
