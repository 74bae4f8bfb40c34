package dev.sorcha.peer.api.service.subscribers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Waiter;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.reading.SharingTerms;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.loop.Mailbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how workers share the transactions of a subscriber. */
@Timeout(60)
final class SharedSubscriptionTest {

  private static final Duration SOON = Duration.ofSeconds(20);
  private static final Duration LONG = Duration.ofMinutes(5);

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final Subscriptions subscriptions = node.services().subscriptions();
  private final Acknowledgements acknowledgements = node.services().acknowledgements();

  private void deliver(int count) {
    node.deliver(
        IntStream.range(0, count).mapToObj(i -> ("transaction " + i).getBytes(UTF_8)).toList());
  }

  private Feed join(int prefetch, Duration ackTime) {
    return subscriptions.join(
        ShareOwner.EMBEDDED, "orders", OptionalLong.of(0), new SharingTerms(prefetch, ackTime));
  }

  private static List<Long> take(Feed worker) throws InterruptedException {
    return sequences(worker.next(SOON));
  }

  private static List<Long> sequences(List<Delivered> rows) {
    return rows.stream().map(Delivered::sequence).toList();
  }

  /** Takes rows until there are as many as expected. */
  private static List<Long> take(Feed worker, int count) throws InterruptedException {
    List<Long> all = new ArrayList<>();
    while (all.size() < count) {
      List<Long> more = take(worker);
      assertThat(more).isNotEmpty();
      all.addAll(more);
    }
    return all;
  }

  private long cursor() {
    return node.services().subscriberControl().views().getFirst().subscriber().acknowledged();
  }

  private long acknowledge(List<Long> sequences) {
    return acknowledgements.acknowledge("orders", sequences, OptionalLong.empty());
  }

  @Test
  void eachTransactionGoesToOneWorker() throws Exception {
    deliver(600);
    Feed first = join(256, LONG);
    Feed second = join(256, LONG);
    Map<Long, Integer> seen = new HashMap<>();

    while (seen.size() < 600) {
      for (Feed worker : List.of(first, second)) {
        List<Long> taken = take(worker);
        taken.forEach(sequence -> seen.merge(sequence, 1, Integer::sum));
        acknowledge(taken);
      }
    }

    assertThat(seen.values()).containsOnly(1);
    assertThat(cursor()).isEqualTo(600);
  }

  @Test
  void cursorStaysBeforeTheOldestOpenTransaction() throws Exception {
    deliver(5);
    Feed worker = join(256, LONG);
    take(worker, 5);

    assertThat(acknowledge(List.of(1L, 3L, 5L))).isEqualTo(1);
    assertThat(acknowledge(List.of(2L))).isEqualTo(3);
    assertThat(acknowledge(List.of(4L))).isEqualTo(5);
    assertThat(cursor()).isEqualTo(5);
  }

  @Test
  void transactionsOfAGoneWorkerComeAgain() throws Exception {
    deliver(4);
    Feed gone = join(256, LONG);
    List<Delivered> lent = gone.next(SOON);
    Feed other = join(256, LONG);
    acknowledge(List.of(2L));

    gone.close();
    List<Delivered> again = other.next(SOON);

    assertThat(sequences(lent)).containsExactly(1L, 2L, 3L, 4L);
    assertThat(sequences(again)).containsExactly(1L, 3L, 4L);
    assertThat(other.deliveries(again.getFirst())).isEqualTo(2);
  }

  @Test
  void transactionsOfASilentWorkerComeAgain() throws Exception {
    deliver(2);
    Feed silent = join(256, Duration.ofMillis(50));
    List<Delivered> lent = silent.next(SOON);
    Feed other = join(256, LONG);

    assertThat(take(other, 2)).containsExactly(1L, 2L);
    assertThat(silent.sending(lent.getFirst())).isFalse();
    // A late acknowledgement counts all the same.
    assertThat(acknowledge(List.of(1L, 2L))).isEqualTo(2);
  }

  /** How a worker gives up on a transaction. */
  enum Failure {
    TIMEOUT,
    RELEASE,
    DISCONNECT
  }

  @ParameterizedTest
  @EnumSource
  void failingTransactionDoesNotStarveOthers(Failure failure) throws Exception {
    Duration ackTime = failure == Failure.TIMEOUT ? Duration.ofMillis(20) : LONG;
    deliver(1);
    Feed worker = join(1, ackTime);
    assertThat(take(worker)).containsExactly(1L);
    // These are not in the queue yet when the first one returns.
    deliver(4);

    List<Long> handled = new ArrayList<>();
    long last = 1;
    for (int turn = 0; turn < 5; turn++) {
      if (last == 1 && failure == Failure.RELEASE) {
        acknowledgements.release("orders", List.of(1L), 0);
      } else if (last == 1 && failure == Failure.DISCONNECT) {
        worker.close();
        worker = join(1, ackTime);
      }
      last = take(worker).getFirst();
      if (last != 1) {
        handled.add(last);
        acknowledge(List.of(last));
      }
    }

    assertThat(handled).containsExactly(2L, 3L, 4L);
    assertThat(cursor()).isZero();
  }

  @Test
  void releasedTransactionWaitsForItsDelayWhileOthersGoOn() throws Exception {
    deliver(2);
    Feed worker = join(1, LONG);
    take(worker);

    assertThat(acknowledgements.release("orders", List.of(1L, 2L, 9L), LONG.toMillis()))
        .isEqualTo(1);
    assertThat(take(worker)).containsExactly(2L);
    acknowledgements.release("orders", List.of(2L), 20);
    Delivered again = worker.next(SOON).getFirst();

    assertThat(again.sequence()).isEqualTo(2);
    assertThat(worker.deliveries(again)).isEqualTo(2);
    assertThat(acknowledge(List.of(2L))).isZero();
    assertThat(worker.next(Duration.ofMillis(20))).isEmpty();
    assertThat(acknowledge(List.of(1L))).isEqualTo(2);
  }

  @Test
  void invalidReleasesAreRefused() {
    List<Long> first = List.of(1L);
    subscriptions.begin(ShareOwner.EMBEDDED, "audit", OptionalLong.empty());

    assertThatThrownBy(() -> acknowledgements.release("orders", first, 0))
        .hasMessageContaining("unknown");
    assertThatThrownBy(() -> acknowledgements.release("audit", first, 0))
        .hasMessageContaining("not shared");
    assertThatThrownBy(() -> acknowledgements.release("audit", List.of(), 0))
        .hasMessageContaining("sequences: missing");
    for (long delay : new long[] {-1, SharedSubscription.MAX_DELAY_MILLIS + 1}) {
      assertThatThrownBy(() -> acknowledgements.release("audit", first, delay))
          .hasMessageContaining("delayMillis: " + delay);
    }
  }

  @Test
  void workerGetsNoMoreThanItsPrefetch() throws Exception {
    deliver(10);
    Feed worker = join(3, LONG);

    assertThat(take(worker, 3)).containsExactly(1L, 2L, 3L);
    assertThat(worker.next(Duration.ofMillis(20))).isEmpty();
    acknowledge(List.of(2L));
    assertThat(take(worker)).containsExactly(4L);
  }

  @Test
  void restartRepeatsWhatWasNotAcknowledged() throws Exception {
    deliver(4);
    take(join(256, LONG), 4);
    acknowledge(List.of(1L, 3L));

    var backend = new Backend(new Mailbox(), node.store, Waiter.BLOCKING);
    StoredSubscribers stored = node.services().subscribers();
    var live = new LiveSubscribers(backend);
    var restarted = new Subscriptions(backend, node.services().reader(), stored, live);
    assertThat(
            new Acknowledgements(backend, stored, live)
                .acknowledge("orders", List.of(2L), OptionalLong.empty()))
        .isEqualTo(1);
    Feed worker =
        restarted.join(
            ShareOwner.EMBEDDED, "orders", OptionalLong.empty(), new SharingTerms(256, LONG));

    assertThat(take(worker, 2)).containsExactly(2L, 4L);
  }

  @Test
  void openTransactionsHaveALimit() throws Exception {
    deliver(SharedSubscription.MAX + 10);
    List<Feed> workers = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      workers.add(join(SharingTerms.MAX_PREFETCH, LONG));
    }
    List<Long> lent = new ArrayList<>();
    for (Feed worker : workers) {
      for (List<Long> more = sequences(worker.next(Duration.ofMillis(100)));
          !more.isEmpty();
          more = sequences(worker.next(Duration.ofMillis(100)))) {
        lent.addAll(more);
      }
    }

    assertThat(lent)
        .containsExactlyInAnyOrderElementsOf(
            LongStream.rangeClosed(1, SharedSubscription.MAX).boxed().toList());
  }

  @Test
  void exclusiveStreamReplacesWorkersAndTheOtherWayRound() throws Exception {
    deliver(1);
    Feed worker = join(256, LONG);
    Feed exclusive = subscriptions.begin(ShareOwner.EMBEDDED, "orders", OptionalLong.empty());
    assertTaken(worker);

    assertThatThrownBy(() -> acknowledge(List.of(1L)))
        .hasMessageContaining("'orders' is not shared");
    join(256, LONG);

    assertTaken(exclusive);
    assertThatThrownBy(() -> acknowledgements.acknowledge("orders", 1, OptionalLong.empty()))
        .hasMessageContaining("'orders' is shared");
  }

  private static void assertTaken(Feed stream) {
    assertThatThrownBy(() -> stream.next(SOON))
        .isInstanceOfSatisfying(
            ApiException.class,
            why -> assertThat(why.code()).isEqualTo(ErrorCode.SUBSCRIBER_TAKEN));
  }

  @Test
  void removalEndsAllWorkers() {
    Feed worker = join(256, LONG);

    node.services().subscriberControl().remove("orders");

    assertThatThrownBy(() -> worker.next(SOON)).hasMessageContaining("was removed");
    assertThatThrownBy(() -> acknowledge(List.of(1L))).hasMessageContaining("unknown");
  }

  @Test
  void extensionRestartsTheTimeoutOfATransactionThatAWorkerHas() throws Exception {
    deliver(2);
    Duration timeout = Duration.ofMillis(300);
    take(join(2, timeout), 2);
    Feed other = join(2, LONG);
    // Nothing expires while no worker reads.
    await().pollDelay(timeout).until(() -> true);
    long extendedAt = System.nanoTime();

    assertThat(acknowledgements.extend("orders", List.of(1L, 9L))).isEqualTo(1);

    assertThat(take(other, 2)).containsExactlyInAnyOrder(1L, 2L);
    assertThat(Duration.ofNanos(System.nanoTime() - extendedAt)).isGreaterThanOrEqualTo(timeout);
  }
}
