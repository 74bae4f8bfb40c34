package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each transaction is one byte, which is also its name. */
final class SubmissionQueueTest {

  private static final int ROOM = 1 << 20;
  private static final Duration HOUR = Duration.ofHours(1);

  private final SubmissionQueue queue = new SubmissionQueue("");
  private final Map<Integer, CompletableFuture<Receipt>> receipts = new HashMap<>();

  private void add(Wait wait, Duration time, int... names) {
    for (int name : names) {
      CompletableFuture<Receipt> receipt = new CompletableFuture<>();
      receipts.put(name, receipt);
      long deadlineNanos = System.nanoTime() + time.toNanos();
      queue.add(
          new SubmissionQueue.Waiting(new byte[] {(byte) name}, wait, deadlineNanos, receipt));
    }
  }

  private static List<Integer> names(SubmissionQueue.OpenBatch batch) {
    return batch.content().stream().map(it -> (int) it[0]).toList();
  }

  private static PeerException refusal(int status) {
    return PeerException.of("HTTP_" + status, status, "no", Optional.empty());
  }

  private static List<CompletableFuture<Receipt>> outcomes(Integer... statuses) {
    return Stream.of(statuses)
        .map(status ->
            status == 202
                ? CompletableFuture.completedFuture(new Receipt("ab", 1, false))
                : CompletableFuture.<Receipt>failedFuture(refusal(status)))
        .toList();
  }

  private void complete() {
    queue.removeEnded().forEach(SubmissionQueue.Waiting::complete);
  }

  @Test
  void nextBatchWaitsForTheDiskButNotForCopies() {
    add(Wait.custody(), HOUR, 1, 2);
    add(Wait.none(), HOUR, 3);
    var first = queue.take(ROOM);
    assertThat(names(first)).containsExactly(1, 2);
    assertThat(queue.isReady()).isFalse();

    first.onStored();

    assertThat(queue.isReady()).isTrue();
  }

  @Test
  void onlyTheTransactionsOfOtherThreadsPassOneWithAnotherWait() throws InterruptedException {
    add(Wait.custody(), HOUR, 1);
    add(Wait.none(), HOUR, 2);
    add(Wait.custody(), HOUR, 3);
    Thread.ofPlatform().start(() -> add(Wait.custody(), HOUR, 4)).join();

    assertThat(Stream.generate(() -> names(queue.take(ROOM))).limit(3))
        .containsExactly(List.of(1, 4), List.of(2), List.of(3));
  }

  @Test
  void refusedTransactionFailsAloneAndPostponedOnesStayInFront() {
    add(Wait.none(), HOUR, 1, 2, 3, 4);
    var batch = queue.take(ROOM);
    add(Wait.none(), HOUR, 5);

    assertThat(batch.onOutcomes(outcomes(422, 202, 429, 429))).isEmpty();
    batch.end(null, false);
    complete();

    assertThat(receipts.get(1)).isCompletedExceptionally();
    assertThat(receipts.get(2)).isCompleted();
    var next = queue.take(ROOM);
    assertThat(names(next)).containsExactly(3, 4, 5);
    assertThat(next.onOutcomes(outcomes(429, 429, 429))).isPresent();
  }

  @Test
  void timeoutFailsOnlyTheTransactionsWhoseOwnTimeIsOver() {
    add(Wait.none(), Duration.ZERO, 1, 2);
    add(Wait.none(), HOUR, 3);

    queue.take(1).end(refusal(503), true);
    complete();

    assertThat(receipts.get(1)).isCompletedExceptionally();
    assertThat(receipts.get(2)).isCompletedExceptionally();
    assertThat(names(queue.take(ROOM))).containsExactly(3);
  }

  @Test
  void closingFailsEveryTransaction() {
    add(Wait.none(), HOUR, 1, 2);

    queue.take(1).end(new CancellationException(), false);
    complete();

    assertThat(receipts.values()).allMatch(CompletableFuture::isCancelled);
    assertThat(queue.heldBytes()).isZero();
  }
}
