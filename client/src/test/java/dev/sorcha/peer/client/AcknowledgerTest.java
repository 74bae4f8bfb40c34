package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What ends the wait of deferred acknowledgements, other than time. */
@Timeout(60)
final class AcknowledgerTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final int MAX_DEFERRED = 3;

  private final List<Object> sent = new CopyOnWriteArrayList<>();
  @AutoClose private final Retrier retrier = new Retrier(LONG);
  private final NodeCalls calls =
      (NodeCalls)
          Proxy.newProxyInstance(
              NodeCalls.class.getClassLoader(),
              new Class<?>[] {NodeCalls.class},
              (proxy, method, arguments) -> {
                sent.add(arguments[1]);
                return CompletableFuture.completedFuture(0L);
              });
  private final Acknowledger acknowledger = new Acknowledger(calls, retrier, "shop", false, LONG);

  private CompletableFuture<Void> acknowledge(long sequence) {
    return acknowledger.acknowledge(sequence, OptionalLong.empty(), MAX_DEFERRED);
  }

  @BeforeEach
  void sendOneAndDeferTwo() throws Exception {
    acknowledge(1).get();
    assertThat(acknowledge(2)).isNotDone();
    assertThat(acknowledge(3)).isNotDone();
    assertThat(sent).containsExactly(1L);
  }

  @Test
  void flushSendsTheHighest() throws Exception {
    acknowledger.flush(System.nanoTime() + LONG.toNanos());

    assertThat(sent).containsExactly(1L, 3L);
  }

  @Test
  void oneAboveTheLimitIsSentAtOnce() throws Exception {
    assertThat(acknowledge(4)).isNotDone();
    acknowledge(5).get();

    assertThat(sent).containsExactly(1L, 5L);
  }

  @Test
  void retryIsSentAtOnceAndByItsOwnSequence() throws Exception {
    acknowledger.onRetry(1);
    acknowledge(1).get();

    assertThat(sent).containsExactly(1L, 1L, 3L);
  }
}
