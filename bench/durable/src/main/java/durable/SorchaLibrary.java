package durable;

import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.client.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Submits, publishes and consumes as an application does: through the Java client's defaults. */
final class SorchaLibrary implements AutoCloseable {

  private static final String SUBSCRIBER = "bench";

  private static final Map<Integer, Wait> WAITS =
      Map.of(0, Wait.none(), 2, Wait.copies(2), 3, Wait.copies(3));

  private final PeerClient producer;
  private final PeerClient consumer;
  private final List<Topic> topics;
  private long sent;

  SorchaLibrary(Path producerFolder, Path consumerFolder) throws IOException {
    producer = PeerClient.builder().dataFolder(producerFolder).build();
    consumer = PeerClient.builder().dataFolder(consumerFolder).build();
    topics =
        IntStream.range(0, Load.MANY_TOPICS).mapToObj(i -> producer.topic("bench." + i)).toList();
  }

  /** Late messages do not reach the sink, and so count as lost. */
  AutoCloseable readMessages(Target.Sink sink) {
    return removedOnClose(
        consumer
            .topic("bench.*")
            .subscriber(SUBSCRIBER)
            .startAtNewest()
            .consume(message -> sink.got(ByteBuffer.wrap(message.bytes()), message.position())));
  }

  AutoCloseable readTransactions(Target.Sink sink) {
    return removedOnClose(
        consumer
            .subscriber(SUBSCRIBER)
            .startAtNewest()
            .consume(delivery -> sink.got(ByteBuffer.wrap(delivery.bytes()), delivery.sequence())));
  }

  private AutoCloseable removedOnClose(Consumer running) {
    return () -> {
      running.close();
      consumer.removeSubscriber(SUBSCRIBER).toCompletableFuture().join();
    };
  }

  void submit(int copies, byte[] body, Target.Ack ack) {
    producer
        .submit(body, WAITS.get(copies))
        .whenComplete((receipt, failure) ->
            ack.done(failure == null ? lackOf(copies, receipt.reached()) : failure));
  }

  void publish(Load load, int copies, byte[] body, Target.Ack ack) {
    long number = sent++;
    OutgoingMessage message = OutgoingMessage.of(body);
    topics
        .get(load.isSpread() ? (int) (number % Load.MANY_TOPICS) : 0)
        .withWait(WAITS.get(copies))
        .publish(load.how().startsWith("keyed-") ? message.withKey("order-" + number) : message)
        .whenComplete((receipt, failure) ->
            ack.done(failure == null ? lackOf(copies, receipt.reached()) : failure));
  }

  private static Throwable lackOf(int copies, boolean isReached) {
    return copies == 0 || isReached ? null : new IOException("too few copies");
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}
