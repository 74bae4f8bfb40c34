package dev.sorcha.peer.node.embed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.api.ApiTestNode;
import dev.sorcha.peer.node.api.service.BodyMemory;
import dev.sorcha.peer.node.api.service.publishing.Uploads;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The deprecated form keeps its behaviour where that differs from the behaviour of a peer. */
@Timeout(60)
@SuppressWarnings("deprecation")
@Tag("system")
final class DeliveryAdapterTest {

  /** So large that the second body is not read together with the first. */
  private static final int SIZE = 600_000;

  @AutoClose private final ApiTestNode node = new ApiTestNode();

  @AutoClose
  private final DeliveryAdapter adapter =
      new DeliveryAdapter(
          node.services(), new Uploads(node.services().submitter(), new BodyMemory(SIZE)));

  private final BlockingQueue<String> signals = new LinkedBlockingQueue<>();
  private final Transaction second = Transaction.of(new byte[SIZE + 2]);

  @Test
  void bodyComesFromAPeer() throws Exception {
    node.core.answer(
        Input.RefillAsked.class, asked -> new Report.Refilled(asked.id(), Optional.of(second)));

    assertThat(readSecondAfterPruning()).isEqualTo(second.id().hex());
  }

  @Test
  void bodyThatNoPeerHasEndsTheSubscriptionWithItsGap() throws Exception {
    assertThat(readSecondAfterPruning()).isEqualTo(new Gap(1, 2, "pruned").toString());
  }

  @Test
  void unusableCursorIsRefusedBeforeAnyRequest() throws Exception {
    subscribe(1_000_000);

    assertThat(signals.take()).startsWith(NodeException.CursorAhead.class.getName());
  }

  @Test
  void failedReadEndsTheSubscriptionWithoutRetries() throws Exception {
    node.deliver(List.of(new byte[SIZE + 1], second.bytes(), new byte[SIZE + 3]));
    Flow.Subscription subscription = subscribe(0);
    subscription.request(1);
    signals.take();
    // Pruning takes the next body out of the cache, which even a closed store would serve.
    node.pruneBefore(3);
    node.store.close();

    subscription.request(Long.MAX_VALUE);

    assertThat(signals.take()).startsWith(UncheckedIOException.class.getName());
  }

  @Test
  void closingCompletesIdleAndLaterSubscriptions() throws Exception {
    subscribe(0);
    adapter.close();
    assertThat(signals.take()).isEqualTo("completed");

    subscribe(0);
    assertThat(signals.take()).isEqualTo("completed");
  }

  private Flow.Subscription subscribe(long cursor) {
    Recorder recorder = new Recorder();
    adapter.after(cursor).subscribe(recorder);
    return recorder.subscribed.join();
  }

  private String readSecondAfterPruning() throws InterruptedException {
    node.deliver(List.of(new byte[SIZE + 1], second.bytes(), new byte[SIZE + 3]));
    Flow.Subscription subscription = subscribe(0);
    try {
      subscription.request(1);
      signals.take();
      node.pruneBefore(3);
      subscription.request(1);
      return signals.take();
    } finally {
      subscription.cancel();
    }
  }

  private final class Recorder implements Flow.Subscriber<Delivery> {
    private final CompletableFuture<Flow.Subscription> subscribed = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscribed.complete(subscription);
    }

    @Override
    public void onNext(Delivery delivery) {
      signals.add(TxId.hash(delivery.bytes()).hex());
    }

    @Override
    public void onError(Throwable error) {
      signals.add(
          error instanceof NodeException.CursorTooOld old
              ? old.gap().toString()
              : error.toString());
    }

    @Override
    public void onComplete() {
      signals.add("completed");
    }
  }
}
