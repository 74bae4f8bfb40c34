package durable;

import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.client.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Publishes and consumes as an application does: through the Java client. */
final class SorchaTopic implements AutoCloseable {
  /** What the manual recommends for a busy topic. */
  private static final int WINDOW = 16_384;

  private final PeerClient producer;
  private final PeerClient consumer;
  private final Map<Integer, List<Topic>> topicsByCopies = new HashMap<>();
  private long sent;

  /** Late messages do not reach the sink, and so count as lost. */
  SorchaTopic(Path producerFolder, Path consumerFolder, Target.Sink sink) throws IOException {
    producer = PeerClient.builder().dataFolder(producerFolder).build();
    consumer = PeerClient.builder().dataFolder(consumerFolder).build();
    consumer
        .topic("bench.*")
        .subscriber("bench")
        .window(WINDOW)
        .startAfter(0)
        .onFatalError(Throwable::printStackTrace)
        .consume(message -> sink.got(ByteBuffer.wrap(message.bytes()), message.position()));
  }

  void publish(Load load, int copies, byte[] body, Target.Ack ack) {
    long number = sent++;
    OutgoingMessage message = OutgoingMessage.of(body);
    topicsByCopies
        .computeIfAbsent(copies, this::topics)
        .get(load.isSpread() ? (int) (number % Load.MANY_TOPICS) : 0)
        .publish(load.how().startsWith("keyed-") ? message.withKey("order-" + number) : message)
        .whenComplete((receipt, failure) -> {
          boolean isLacking = failure == null && copies > 0 && !receipt.reached();
          ack.done(isLacking ? new IOException("too few copies") : failure);
        });
  }

  private List<Topic> topics(int copies) {
    Wait wait = copies == 0 ? Wait.none() : Wait.copies(copies);
    return IntStream.range(0, Load.MANY_TOPICS)
        .mapToObj(i -> producer.topic("bench." + i).withWait(wait))
        .toList();
  }

  @Override
  public void close() {
    producer.close();
    consumer.close();
  }
}
