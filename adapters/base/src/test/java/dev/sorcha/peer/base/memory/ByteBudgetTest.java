package dev.sorcha.peer.base.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.base.memory.ByteBudget.Lease;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ByteBudgetTest {

  private final ByteBudget budget = new ByteBudget(100);
  private final Lease first = budget.lease();
  private final Lease second = budget.lease();

  @Test
  void leasesShareTheLimitAndARefusalCostsNothing() {
    assertThat(first.tryAcquire(60)).isTrue();
    assertThat(second.tryAcquire(41)).isFalse();
    assertThat(second.tryAcquire(Long.MAX_VALUE)).isFalse();
    assertThat(second.bytes()).isZero();
    assertThat(second.tryAcquire(40)).isTrue();
    assertThat(budget.held()).isEqualTo(100);
  }

  @Test
  void closingTwiceReturnsTheBytesOnce() {
    first.resize(60);
    second.resize(30);
    first.close();
    first.close();
    assertThat(budget.held()).isEqualTo(30);
    assertThat(first.tryAcquire(70)).isTrue();
  }

  @Test
  void resizingCountsAboveTheLimit() {
    first.resize(150);
    assertThat(budget.held()).isEqualTo(150);
    assertThat(second.tryAcquire(1)).isFalse();
    first.resize(99);
    assertThat(second.tryAcquire(1)).isTrue();
  }

  @Test
  void aWaitThatExpiresOrIsInterruptedHoldsNothing() throws Exception {
    first.resize(100);
    assertThat(second.tryAcquire(1, Duration.ofMillis(1))).isFalse();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> second.tryAcquire(1, Duration.ofHours(1)))
        .isInstanceOf(InterruptedException.class);
    assertThat(second.bytes()).isZero();
    assertThat(budget.held()).isEqualTo(100);
  }

  @Test
  void onlyACallerThatDoesNotWaitOvertakesAWaitingOne() throws Exception {
    first.resize(50);
    FutureTask<Boolean> large = waitFor(80);
    assertThat(second.tryAcquire(10, Duration.ofMillis(1))).isFalse();
    assertThat(second.tryAcquire(10)).isTrue();
    first.close();
    assertThat(large.get()).isTrue();
    assertThat(budget.held()).isEqualTo(90);
  }

  @Test
  void oneReleaseWakesEveryWaiterThatFits() throws Exception {
    first.resize(100);
    FutureTask<Boolean> one = waitFor(50);
    FutureTask<Boolean> other = waitFor(50);
    first.close();
    assertThat(one.get()).isTrue();
    assertThat(other.get()).isTrue();
  }

  @Test
  void concurrentLeasesStayWithinTheLimitAndLeaveNothing() {
    IntStream.range(0, 100_000)
        .parallel()
        .forEach(_ -> {
          try (Lease lease = budget.lease()) {
            if (lease.tryAcquire(60)) {
              assertThat(budget.held()).isEqualTo(60);
            }
          }
        });
    assertThat(budget.held()).isZero();
  }

  @Test
  void aNegativeSizeIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> first.tryAcquire(-1));
    assertThatIllegalArgumentException().isThrownBy(() -> first.resize(-1));
    assertThat(budget.held()).isZero();
  }

  /** Returns once another thread is waiting for the bytes. */
  private FutureTask<Boolean> waitFor(long bytes) {
    FutureTask<Boolean> task =
        new FutureTask<>(() -> budget.lease().tryAcquire(bytes, Duration.ofMinutes(1)));
    Thread thread = Thread.ofPlatform().daemon().start(task);
    while (thread.getState() != Thread.State.TIMED_WAITING && !task.isDone()) {
      Thread.onSpinWait();
    }
    return task;
  }
}
