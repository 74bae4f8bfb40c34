package dev.sorcha.peer.base.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class WorkerThreadTest {

  private static final long HOUR = TimeUnit.HOURS.toNanos(1);

  private final Turns turns = new Turns();
  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  /** Ends the workers after each test, so that none runs beside the next test. */
  private volatile boolean over;

  @AfterEach
  void end() {
    over = true;
    turns.wake();
  }

  private Worker says(String word, long pause) {
    return () -> {
      said.add(word);
      return over ? Worker.OVER : pause;
    };
  }

  @Test
  void runsWorkerAtOnceAndWhenWoken() throws Exception {
    WorkerThread.own("one", true).begin(turns, says("turn", HOUR));
    assertThat(said.take()).isEqualTo("turn");
    turns.wake();
    assertThat(said.take()).isEqualTo("turn");
    assertThat(turns.isWorking()).isTrue();
  }

  @Test
  void runsWorkerAgainAfterItsPause() throws Exception {
    WorkerThread.own("one", true).begin(turns, says("turn", TimeUnit.MILLISECONDS.toNanos(1)));
    for (int i = 0; i < 10; i++) {
      assertThat(said.take()).isEqualTo("turn");
    }
  }

  @Test
  void ownThreadEndsWithItsWorker() throws Exception {
    List<Thread> seen = new CopyOnWriteArrayList<>();
    WorkerThread.own("one", true)
        .begin(
            turns,
            () -> {
              seen.add(Thread.currentThread());
              return Worker.OVER;
            });
    assertThat(turns.join(Duration.ofMinutes(1))).isTrue();
    assertThat(turns.isWorking()).isFalse();
    seen.getFirst().join();
  }

  @Test
  void joinDoesNotWaitForAWorkerThatNeverBegan() throws Exception {
    assertThat(turns.isWorking()).isFalse();
    assertThat(turns.join(Duration.ofDays(1))).isTrue();
  }

  @Test
  void busyWorkerDoesNotStarveOthersOfItsThread() throws Exception {
    WorkerThread shared = WorkerThread.shared("some");
    Turns busy = new Turns();
    shared.begin(busy, says("busy", 0));
    shared.begin(turns, says("turn", HOUR));
    while (!said.take().equals("turn")) {
      // The busy worker does not keep the other one from its time slice.
    }
    turns.wake();
    while (!said.take().equals("turn")) {
      // Woken, it gets another slice, too.
    }
    assertThat(busy.isWorking()).isTrue();
    shared.begin(new Turns(), () -> Worker.OVER);
    assertThat(turns.isWorking()).isTrue();
  }

  @Test
  void exceptionOfAWorkerEndsAllOfItsThread() throws Exception {
    WorkerThread shared = WorkerThread.shared("some");
    shared.begin(turns, says("turn", HOUR));
    Turns bad = new Turns();
    shared.begin(
        bad,
        () -> {
          throw new AssertionError("a worker that breaks its promise");
        });
    assertThat(bad.join(Duration.ofMinutes(1))).isTrue();
    assertThat(turns.join(Duration.ofMinutes(1))).isTrue();
  }

  @Test
  void refusesToBeginAWorkerTwice() {
    WorkerThread.own("one", true).begin(turns, says("turn", HOUR));
    assertThatThrownBy(() -> WorkerThread.own("two", true).begin(turns, says("turn", HOUR)))
        .isInstanceOf(IllegalStateException.class);
  }
}
