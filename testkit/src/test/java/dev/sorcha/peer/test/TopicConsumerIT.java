package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.service.reading.StartPoint;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.RemovedSubscriber;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.client.TopicSubscriber;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.local.LocalPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers of topics, over HTTP and inside the node. */
@Tag("system")
@Timeout(120)
final class TopicConsumerIT {
  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();

  private final BlockingQueue<Message> handled = new LinkedBlockingQueue<>();

  private Peer connect(boolean isEmbedded) throws IOException {
    return isEmbedded
        ? new LocalPeers(network.node(0)::peer).connect()
        : PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void consumerOfMoreTopicsGetsItsBacklogWithTheKeys(boolean isEmbedded) throws Exception {
    try (Peer peer = connect(isEmbedded)) {
      TopicSubscriber before = peer.topic("orders").subscriber("erp");
      before.changeTopics().toCompletableFuture().get();
      before.consume(_ -> {}).close();
      peer.topic("orders")
          .publish(OutgoingMessage.of("").withKey("order-1"))
          .toCompletableFuture()
          .get();

      TopicSubscriber after = peer.topic("orders,returns").subscriber("erp");
      after.changeTopics().toCompletableFuture().get();
      after.consume(handled::add);

      assertThat(handled.take().idempotencyKey()).isEqualTo("order-1");
    }
  }

  @Test
  void shortenedEventsGiveTheSameMessagesAsTheNodeItself() throws Exception {
    List<List<Message>> results = new ArrayList<>();
    try (Peer peer = connect(false)) {
      Topic orders = peer.topic("orders").withLinger(Duration.ofMinutes(1));
      for (int i = 0; i < 30; i++) {
        OutgoingMessage message = OutgoingMessage.of("order " + i).withHeader("till", "" + i / 7);
        var _ = orders.publish(i % 10 == 9 ? message.withKey("key-" + i) : message);
      }
      orders.flush().toCompletableFuture().get();
    }
    for (boolean isEmbedded : List.of(false, true)) {
      List<Message> messages = new ArrayList<>();
      try (Peer peer = connect(isEmbedded)) {
        peer.topic("orders").subscriber("erp-" + isEmbedded).startAfter(0).consume(handled::add);
        while (messages.size() < 30) {
          messages.add(handled.take());
        }
      }
      results.add(messages);
    }

    assertThat(results.getFirst()).anyMatch(message -> message.requestIndex() > 0);
    assertThat(results.getFirst()).usingRecursiveComparison().isEqualTo(results.getLast());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listenerGetsAGapOnceAndWithoutALaterMessage(boolean isEmbedded) throws Exception {
    network.node(0).publish("news", "before the loss");
    try (Peer peer = connect(isEmbedded)) {
      peer.topic("orders").subscriber("erp").consume(_ -> {}).close();
    }
    network.node(0).peer().close();
    Files.writeString(
        network.node(0).dataFolder().resolve("sequence.mark"),
        String.format(Locale.ROOT, "%019d\n", 50_000));
    network.restart(0);
    network.node(0).publish("news", "after the loss");
    BlockingQueue<String> causes = new LinkedBlockingQueue<>();

    try (Peer peer = connect(isEmbedded)) {
      peer.topic("orders")
          .subscriber("erp")
          .onGap(gap -> causes.add(gap.cause()))
          .consume(handled::add);

      assertThat(causes.take()).isEqualTo("lost");
      assertThat(peer.subscribers().toCompletableFuture().get().getFirst().pendingGap())
          .isPresent();
      network.node(0).publish("orders", "later");
      assertThat(handled.take().gap()).isPresent();
      assertThat(causes).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyADeliveryFromAfterARewindMovesTheCursor(boolean isEmbedded) throws Exception {
    network.node(0).submit(new byte[] {1});
    BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    try (Peer peer = connect(isEmbedded)) {
      NamedSubscriber erp = peer.subscriber("erp").startAfter(0);
      erp.consume(delivery -> {
        deliveries.add(delivery);
        if (delivery.rewoundAt() != 0) {
          throw new IOException("the test acknowledges this one");
        }
      });
      Delivery before = deliveries.take();
      NodeServices.of(network.node(0).peer())
          .subscriberControl()
          .move("erp", new StartPoint.After(0, ""));
      Delivery after = deliveries.take();

      assertThatThrownBy(erp.acknowledge(before).toCompletableFuture()::get)
          .hasCauseInstanceOf(PeerException.NotSent.class);
      erp.acknowledge(after).toCompletableFuture().get();
      assertThat(peer.subscribers().toCompletableFuture().get().getFirst().behind()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removalReportsTheCursorTheBacklogAndTheRejections(boolean isEmbedded) throws Exception {
    try (Peer peer = connect(isEmbedded)) {
      long skipped = publishAndSkipFirst(peer, "9", "5", "3");

      assertThat(peer.removeSubscriberWithReport("erp").toCompletableFuture().get())
          .contains(new RemovedSubscriber(skipped, 2, 1));
    }
  }

  @Test
  void windowLimitsWhatIsSentAndCloseAcknowledgesEverything() throws Exception {
    int count = 300;
    try (Peer peer = connect(false)) {
      var stock = peer.topic("stock");
      IntStream.range(0, count)
          .mapToObj(_ -> stock.publish(OutgoingMessage.of("1")))
          .toList()
          .forEach(receipt -> receipt.toCompletableFuture().join());
      CountDownLatch resume = new CountDownLatch(1);
      for (TopicSubscriber each :
          List.of(stock.subscriber("usual"), stock.subscriber("wide").window(280))) {
        each.startAfter(0)
            .consume(message -> {
              resume.await();
              handled.add(message);
            });
      }

      await()
          .untilAsserted(() ->
              assertThat(get("/subscribers"))
                  .contains("\"unacknowledged\":256,", "\"unacknowledged\":280,"));
      resume.countDown();
      for (int i = 0; i < 2 * count; i++) {
        handled.take();
      }
    }

    assertThat(NodeServices.of(network.node(0).peer()).subscriberControl().views())
        .hasSize(2)
        .allMatch(subscriber -> subscriber.behind() == 0);
  }

  @Test
  void windowOutsideTheLimitsIsRefused() throws Exception {
    try (Peer peer = connect(false)) {
      TopicSubscriber erp = peer.topic("stock").subscriber("erp");
      for (int window : List.of(255, 16_385)) {
        assertThatThrownBy(() -> erp.window(window)).isInstanceOf(IllegalArgumentException.class);
        assertThat(get("/messages/stream?topics=stock&subscriber=erp&window=" + window))
            .startsWith("400")
            .contains("window");
      }
    }
  }

  private String get(String path) throws IOException, InterruptedException {
    return LocalApi.call(network.node(0), "GET", path, "");
  }

  /** Returns the position of the message that the new subscriber "erp" has as a rejection. */
  private long publishAndSkipFirst(Peer peer, String... levels) {
    var services = NodeServices.of(network.node(0).peer());
    peer.topic("stock").subscriber("erp").consume(_ -> {}).close();
    for (String level : levels) {
      network.node(0).publish("stock", level);
    }
    await().until(() -> services.subscriberControl().views().getFirst().behind() == levels.length);
    return services.subscriberControl().skip("erp", OptionalLong.empty()).sequence();
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void retryAfterANewerMessageIsLateForEitherHandler(boolean isEmbedded, boolean hasLateHandler)
      throws Exception {
    BlockingQueue<Message> late = new LinkedBlockingQueue<>();
    try (Peer peer = connect(isEmbedded)) {
      publishAndSkipFirst(peer, "5", "3");
      TopicSubscriber erp = peer.topic("stock").subscriber("erp");
      (hasLateHandler ? erp.onLate(late::add) : erp).consume(handled::add);
      assertThat(handled.take().text()).isEqualTo("3");

      NodeServices.of(network.node(0).peer()).rejections().retry("erp", List.of());

      assertThat((hasLateHandler ? late : handled).take())
          .extracting(Message::text, Message::order, Message::isRetry)
          .containsExactly("5", Message.Order.LATE, true);
    }
  }
}
