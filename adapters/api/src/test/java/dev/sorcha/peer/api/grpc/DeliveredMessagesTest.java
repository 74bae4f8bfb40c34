package dev.sorcha.peer.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.wire.node.v1.SubscribeRequest;
import dev.sorcha.peer.wire.node.v1.SubscribeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Large bodies for subscribers that want whole messages. */
final class DeliveredMessagesTest {

  private static final int MIB = 10;

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final WholeDeliveries whole = new WholeDeliveries(new BodyMemory(10 << 20));
  private final DeliveredMessages messages = new DeliveredMessages(node.services().reader(), whole);

  /** Lets each message pass when it has a permit. */
  private final Semaphore reads = new Semaphore(0);

  private void write(Delivered row) {
    try {
      messages.write(
          row,
          0,
          false,
          Optional::empty,
          SubscribeRequest.getDefaultInstance(),
          new DeliveredMessages.Out() {
            @Override
            public String application() {
              return "viewer";
            }

            @Override
            public void write(SubscribeResponse message) {}

            @Override
            public void await() throws InterruptedException {
              reads.acquire();
            }
          });
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  @Tag("system")
  void bodyAboveTheLimitWaitsForAnother() throws Exception {
    Transaction film = Transaction.of(new byte[MIB << 20]);
    node.deliver(film.bytes());
    Delivered row =
        new Delivered(1, film.id(), film.size(), 0, "", Optional.empty(), Optional.empty(), false);
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      writers.add(Thread.ofVirtual().start(() -> write(row)));
    }
    await().until(() -> reads.getQueueLength() == 2);

    assertThat(whole.transactions().held() >> 20).isEqualTo(2 * MIB);
    reads.release();
    await().until(() -> writers.stream().filter(Thread::isAlive).count() == 2);
    await().until(() -> reads.getQueueLength() == 2);
    reads.release(2);
    for (Thread writer : writers) {
      writer.join();
    }
    assertThat(whole.transactions().held() >> 20).isZero();
  }

  @Test
  void onlyTheApplicationOfAStalledSubscriberWaitsUntilItsCallIsCancelled() throws Exception {
    List<String> sent = new ArrayList<>();
    whole.sendTransaction(
        "viewer",
        20 << 20,
        () -> {},
        () -> {
          whole.sendTransaction("billing", 10 << 20, () -> sent.add("billing"), () -> {});
          Thread.currentThread().interrupt();
          assertThatThrownBy(
                  () -> whole.send("viewer", 10 << 20, () -> sent.add("viewer"), () -> {}))
              .isInstanceOf(InterruptedException.class);
        });
    assertThat(sent).containsExactly("billing");
    assertThat(whole.transactions().held()).isZero();
  }
}
