package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests batches of transactions with a transport that takes at most four in a request. */
@Timeout(60)
final class SubmissionBatcherTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_IN_REQUEST = 4;

  /** The node responds to nothing before this completes. */
  private final CompletableFuture<Boolean> start = new CompletableFuture<>();

  @AutoClose private final Retrier retrier = new Retrier(Retrier.DEFAULT_TIMEOUT);
  private final SubmissionBatcher batcher = new SubmissionBatcher(calls(), retrier);

  private NodeCalls calls() {
    return (NodeCalls)
        Proxy.newProxyInstance(
            NodeCalls.class.getClassLoader(),
            new Class<?>[] {NodeCalls.class},
            (_, _, arguments) -> start.thenApply(_ -> responseTo(arguments[0])));
  }

  private static Object responseTo(Object request) {
    if (!(request instanceof List<?> batch)) {
      return new Receipt("ab", ((byte[]) request)[0], false);
    }
    if (batch.size() > MAX_IN_REQUEST) {
      throw PeerException.of("HTTP_413", 413, "no", Optional.empty());
    }
    return batch.stream().map(each -> CompletableFuture.completedFuture(responseTo(each))).toList();
  }

  /** Submits transactions that share a batch. */
  private List<CompletableFuture<Receipt>> submitTogether(int count) {
    synchronized (batcher) {
      return IntStream.range(0, count)
          .mapToObj(it -> batcher.submit(new byte[] {(byte) it}, Wait.none(), ""))
          .toList();
    }
  }

  @Test
  void callbacksThatDoNotBlockRunInOrder() throws Exception {
    List<Long> sequences = new CopyOnWriteArrayList<>();
    for (var each : submitTogether(3)) {
      var _ = each.thenAccept(receipt -> sequences.add(receipt.sequence()));
    }
    start.complete(true);
    batcher.close(System.nanoTime() + TIMEOUT.toNanos());

    assertThat(sequences).containsExactly(0L, 1L, 2L);
  }

  @Test
  void callbackMayWaitForAnEarlierAndALaterReceiptOfItsBatch() {
    var receipts = submitTogether(3);
    var callback = receipts.get(1).thenRun(() -> receipts.forEach(CompletableFuture::join));
    start.complete(true);

    assertThat(callback).succeedsWithin(TIMEOUT);
  }

  @Test
  void closeInACallbackDoesNotWaitForItself() {
    long deadline = System.nanoTime() + Duration.ofHours(1).toNanos();
    var closed =
        submitTogether(2)
            .get(0)
            .thenRun(
                () -> assertThatCode(() -> batcher.close(deadline)).doesNotThrowAnyException());
    start.complete(true);

    assertThat(closed).succeedsWithin(TIMEOUT);
  }

  @Test
  void batchThatIsTooLargeIsSplit() {
    var receipts = submitTogether(50);
    start.complete(true);

    assertThat(receipts).allSatisfy(it -> assertThat(it).succeedsWithin(TIMEOUT));
  }

  @Test
  void cancelledWaitsGiveTheirPlacesBack() {
    for (int i = 0; i < 64; i++) {
      batcher.submit(new byte[1], Wait.custody(), "").cancel(false);
    }
    start.complete(true);

    assertThat(batcher.submit(new byte[1], Wait.custody(), "")).succeedsWithin(TIMEOUT);
  }

  @Test
  void exceptionInALaterAttemptReachesTheCaller() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    CompletableFuture<Object> result =
        retrier.retried(() -> {
          if (isFirst.getAndSet(false)) {
            return CompletableFuture.failedFuture(
                PeerException.of("BUSY", 503, "no", Optional.empty()));
          }
          throw new IllegalStateException("broken");
        });

    assertThat(result.handle((_, failure) -> failure))
        .succeedsWithin(TIMEOUT)
        .isInstanceOf(IllegalStateException.class);
  }
}
