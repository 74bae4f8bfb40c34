package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.SubmissionQueue.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SubmissionQueueTest {

  private static final int ROOM = 1_000;

  private final SubmissionQueue queue = new SubmissionQueue();

  /** Submits transactions of these sizes from one new thread. */
  private List<Waiting> submit(int... sizes) throws InterruptedException {
    List<Waiting> all = new ArrayList<>();
    Thread thread =
        new Thread(() -> {
          for (int size : sizes) {
            all.add(new Waiting(new byte[size], size, new CompletableFuture<>()));
          }
        });
    thread.start();
    thread.join();
    all.forEach(queue::addLast);
    return all;
  }

  @Test
  void threadWaitsForItsOwnRequestAndHoldsUpNoOther() throws InterruptedException {
    List<Waiting> busy = submit(1, 1, 1);
    List<Waiting> first = queue.take(2, ROOM);
    List<Waiting> other = submit(1);

    assertThat(first).isEqualTo(busy.subList(0, 2));
    assertThat(queue.take(2, ROOM)).isEqualTo(other);
    assertThat(queue.take(2, ROOM)).isEmpty();
    queue.answered(first);
    assertThat(queue.take(2, ROOM)).containsExactly(busy.get(2));
    assertThat(queue.isEmpty()).isTrue();
  }

  @Test
  void threadsShareARequestAndTakeTurns() throws InterruptedException {
    List<Waiting> busy = submit(1, 1, 1, 1);
    List<Waiting> other = submit(1);

    queue.answered(queue.take(2, ROOM));

    assertThat(queue.take(2, ROOM)).containsExactly(other.get(0), busy.get(2));
  }

  @Test
  void transactionAboveTheLimitGetsTheNextRequestForItself() throws InterruptedException {
    List<Waiting> small = submit(1);
    List<Waiting> large = submit(ROOM + 1);
    submit(1);

    assertThat(queue.take(9, ROOM)).isEqualTo(small);
    assertThat(queue.take(9, ROOM)).isEqualTo(large);
  }

  @Test
  void repeatedSubmissionStaysInFrontOfLaterOnes() throws InterruptedException {
    List<Waiting> all = submit(1, 1);
    List<Waiting> refused = queue.take(1, ROOM);

    queue.answered(refused);
    queue.addFirst(refused.get(0));

    assertThat(queue.take(9, ROOM)).isEqualTo(all);
  }

  @Test
  void oldestSubmissionsOfEveryThreadExpire() throws InterruptedException {
    List<Waiting> one = submit(1, 9);
    List<Waiting> other = submit(2);

    assertThat(queue.removeWhile(each -> each.deadlineNanos < 5))
        .containsExactly(one.get(0), other.get(0));
    assertThat(queue.take(9, ROOM)).containsExactly(one.get(1));
  }
}
