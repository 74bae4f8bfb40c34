import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import java.io.IOException;
import java.nio.file.Path;

/** Records a verdict on every transaction. Its argument is the data folder of a running node. */
final class Validator {

  static final String NAME = "validator";

  public static void main(String[] arguments) throws IOException {
    try (Peer peer = PeerClient.builder().dataFolder(Path.of(arguments[0])).build()) {
      // Envelopes carry the messages of other applications, and are no transfers.
      NamedSubscriber validator = peer.subscriber(NAME);
      try (Consumer consumer = validator.consume(delivery -> judge(validator, delivery))) {
        consumer.await();
      }
    }
  }

  /**
   * Waits for the verdict to reach the disk, so that no delivery is acknowledged without one. After
   * a crash, a transaction may be judged again, with the same result.
   */
  private static void judge(NamedSubscriber validator, Delivery delivery) throws IOException {
    if (!delivery.hasBytes()) {
      throw new IOException("cannot judge " + delivery.hash() + ", whose bytes were deleted");
    }
    try {
      Transfer.parse(delivery.bytes());
    } catch (IllegalArgumentException invalid) {
      validator.reject(delivery.hash(), invalid.getMessage()).toCompletableFuture().join();
      System.out.println("rejected " + delivery.hash() + ": " + invalid.getMessage());
      return;
    }
    validator.accept(delivery.hash()).toCompletableFuture().join();
  }
}
