package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests order and retries with a transport whose outcomes the test decides. */
@Timeout(60)
final class PublishBatcherTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private record Sent(
      List<NodeCalls.Batch> batches,
      java.util.function.Consumer<List<NodeCalls.Outcome>> onStored,
      CompletableFuture<List<NodeCalls.Outcome>> response) {

    List<String> keys() {
      return batches.stream()
          .flatMap(it -> it.groups().stream())
          .map(NodeCalls.Group::key)
          .toList();
    }

    List<NodeCalls.Outcome> outcomes(boolean already, boolean reached) {
      var first = new PublishReceipt("ab", "e", 1, already, reached, List.of());
      return batches.stream()
          .map(it -> new NodeCalls.Outcome(first.run(it.groups().size()), Optional.empty()))
          .toList();
    }

    void store() {
      onStored.accept(outcomes(false, false));
    }

    void succeed() {
      response.complete(outcomes(false, true));
    }

    void fail(String code, int status) {
      response.completeExceptionally(PeerException.of(code, status, "no", Optional.empty()));
    }
  }

  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
  @AutoClose private final Retrier retrier = new Retrier(Retrier.DEFAULT_TIMEOUT);
  private final PublishBatcher batcher = new PublishBatcher(calls(), retrier);

  @SuppressWarnings("unchecked") // The batcher calls only publishAll here.
  private NodeCalls calls() {
    return (NodeCalls)
        Proxy.newProxyInstance(
            NodeCalls.class.getClassLoader(),
            new Class<?>[] {NodeCalls.class},
            (proxy, method, arguments) -> {
              var request =
                  new Sent(
                      (List<NodeCalls.Batch>) arguments[0],
                      (java.util.function.Consumer<List<NodeCalls.Outcome>>) arguments[2],
                      new CompletableFuture<>());
              sent.add(request);
              return request.response();
            });
  }

  /**
   * Publishes a message for each key, whose first letter is its topic. Returns the last receipt.
   */
  private CompletableFuture<PublishReceipt> publish(String... keys) {
    synchronized (batcher) {
      return Stream.of(keys)
          .map(key ->
              batcher.publish(
                  key.substring(0, 1),
                  OutgoingMessage.of(key).withKey(key),
                  Wait.copies(2),
                  Duration.ZERO))
          .toList()
          .get(keys.length - 1);
    }
  }

  @Test
  void keyedMessagesOfSeveralTopicsShareARequest() throws Exception {
    var _ = publish("a1", "b1", "a2");

    assertThat(sent.take().keys()).containsExactly("a1", "a2", "b1");
  }

  @Test
  void nextBatchWaitsForTheDiskButNotForCopies() throws Exception {
    var receipt = publish("a1");
    Sent first = sent.take();
    var _ = publish("a2");
    first.fail("BUSY", 503);
    Sent retry = sent.take();
    assertThat(retry.keys()).containsExactly("a1");

    retry.store();

    assertThat(sent.take().keys()).containsExactly("a2");
    assertThat(receipt).isNotDone();
  }

  @Test
  void brokenWaitForCopiesIsRepeated() throws Exception {
    var receipt = publish("a1");
    Sent first = sent.take();
    first.store();
    first.fail("BUSY", 503);
    Sent retry = sent.take();
    retry.response().complete(retry.outcomes(true, true));

    assertThat(receipt.get().reached()).isTrue();
    assertThat(receipt.get().already()).isFalse();
  }

  @Test
  void failureTakesLaterMessagesWithItButNoEarlierOne() throws Exception {
    var earlier = publish("a1");
    Sent first = sent.take();
    first.store();
    var _ = publish("a2");
    sent.take().fail("KEY_REUSED", 422);
    var later = publish("a3");
    first.response().complete(first.outcomes(false, true));

    assertThat(earlier.get().reached()).isTrue();
    assertThatThrownBy(later::get).hasCauseInstanceOf(PeerException.KeyReused.class);
    assertThat(sent).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"MISSING_RIGHT, 403", "METHOD_NOT_ALLOWED, 405"})
  void waitWithoutAResultFailsItsStoredMessageAndAllLaterOnes(String code, int status)
      throws Exception {
    var stored = publish("a1");
    Sent first = sent.take();
    first.store();
    var later = publish("a2");
    Sent second = sent.take();
    first.fail(code, status);
    second.response().complete(second.outcomes(false, true));

    assertThatThrownBy(stored::get).hasMessageContaining(code);
    assertThatThrownBy(later::get).hasMessageContaining(code);
    assertThat(List.of(failureOf(stored), failureOf(later))).noneMatch(PeerException::isNotSent);
    assertThat(sent).isEmpty();
  }

  private static PeerException failureOf(CompletableFuture<?> receipt) {
    return (PeerException) Objects.requireNonNull(catchThrowable(receipt::join).getCause());
  }

  private List<CompletableFuture<PublishReceipt>> publishTogether(int count) {
    synchronized (batcher) {
      return IntStream.range(0, count).mapToObj(index -> publish("a" + index)).toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "KEY_REUSED, 422, false, true",
    "KEY_REUSED, 422, true, true",
    "MISSING_RIGHT, 403, false, true",
    "MISSING_RIGHT, 403, true, false"
  })
  void onlyMessagesThatTheNodeCertainlyLacksAreMarkedAsNotSent(
      String code, int status, boolean isRetried, boolean isRestOfBatchMarked) throws Exception {
    var batch = publishTogether(3);
    if (isRetried) {
      sent.take().fail("UNREACHABLE", 0);
    }
    Sent request = sent.take();
    var queued = publish("a-queued");
    var flush = batcher.flush("a");
    PeerException refusal = PeerException.of(code, status, "no", Optional.empty());
    var stored = request.outcomes(false, true).get(0).receipts().subList(0, 1);
    request.response().complete(List.of(new NodeCalls.Outcome(stored, Optional.of(refusal))));

    assertThat(batch.get(0).get().number()).isEqualTo(1);
    assertThat(failureOf(batch.get(1)).isNotSent()).isFalse();
    assertThat(failureOf(batch.get(2)).isNotSent()).isEqualTo(isRestOfBatchMarked);
    assertThat(failureOf(queued))
        .matches(PeerException::isNotSent)
        .hasSameClassAs(refusal)
        .hasMessageStartingWith(code + ": not sent")
        .hasCause(refusal);
    assertThat(failureOf(flush)).isSameAs(refusal);
  }

  @Test
  void callbacksMayAllWaitForTheLastReceiptOfTheirBatch() throws Exception {
    var receipts = publishTogether(20);
    var callbacks = receipts.stream().map(it -> it.thenRun(receipts.getLast()::join)).toList();
    sent.take().succeed();

    assertThat(callbacks).allSatisfy(it -> assertThat(it).succeedsWithin(TIMEOUT));
  }

  @Test
  void callbacksThatDoNotBlockRunInOrder() throws Exception {
    List<Long> numbers = Collections.synchronizedList(new ArrayList<>());
    publishTogether(1_000)
        .forEach(it -> {
          var _ = it.thenAccept(receipt -> numbers.add(receipt.number()));
        });
    sent.take().succeed();
    batcher.close(System.nanoTime() + TIMEOUT.toNanos());

    assertThat(numbers).hasSize(1_000).isSorted();
  }

  @Test
  void closeInACallbackWaitsForTheOtherCallbacksButNotForItself() throws Exception {
    var receipts = publishTogether(2);
    var later = receipts.get(1).thenRun(() -> {});
    var closed =
        receipts
            .get(0)
            .thenApply(_ -> {
              assertThatCode(() -> batcher.close(System.nanoTime() + Duration.ofHours(1).toNanos()))
                  .doesNotThrowAnyException();
              return later.isDone();
            });
    sent.take().succeed();

    assertThat(closed).succeedsWithin(TIMEOUT).isEqualTo(true);
  }

  @Test
  void requestThatIsTooLargeIsSplitInOrder() throws Exception {
    var _ = publish("a1", "a2", "a3", "a4");
    sent.take().fail("HTTP_413", 413);
    Sent half = sent.take();
    half.store();

    assertThat(half.keys()).containsExactly("a1", "a2");
    assertThat(sent.take().keys()).containsExactly("a3", "a4");
  }

  private CompletableFuture<PublishReceipt> linger(String key, int sizeBytes, Duration time) {
    var message = OutgoingMessage.of(new byte[sizeBytes]).withKey(key);
    return batcher.publish(key.substring(0, 1), message, Wait.copies(2), time);
  }

  @ParameterizedTest
  @ValueSource(strings = {"time", "no linger", "full", "flush", "close"})
  void messagesLingerWithoutHoldingUpOtherTopicsUntil(String event) throws Exception {
    Duration hour = Duration.ofHours(1);
    var _ = linger("a1", 1, hour);
    var _ = publish("b1");
    assertThat(sent.take().keys()).containsExactly("b1");

    var _ =
        switch (event) {
          case "time" -> linger("a2", 1, Duration.ofMillis(1));
          case "no linger" -> publish("a2");
          case "full" -> linger("a2", 256 << 10, hour);
          default -> linger("a2", 1, hour);
        };
    if (event.equals("flush")) {
      assertThat(batcher.flush("a")).isNotDone();
    } else if (event.equals("close")) {
      batcher.onClosing();
    }

    assertThat(sent.take().keys()).containsExactly("a1", "a2");
  }

  @Test
  void failureEndsTheFlushAndTheLingeringMessagesBehindIt() throws Exception {
    var _ = publish("a1");
    var flush = batcher.flush("a");
    var later = linger("a2", 1, Duration.ofHours(1));
    sent.take().fail("KEY_REUSED", 422);

    assertThatThrownBy(flush::get).hasCauseInstanceOf(PeerException.KeyReused.class);
    assertThatThrownBy(later::get).hasCauseInstanceOf(PeerException.KeyReused.class);
  }

  @Test
  void topicThatFillsTheMemoryDoesNotBlockAnother() throws Exception {
    var reading = OutgoingMessage.of(new byte[256 << 10]);
    for (int i = 0; i < 256; i++) {
      var _ = batcher.publish("r", reading, Wait.copies(2), Duration.ZERO);
    }
    var _ = sent.take();

    // An interrupt turns a call that would block into a failure.
    Thread.currentThread().interrupt();
    var blocked = publish("r1");
    var alarm = publish("a1");
    var _ = Thread.interrupted();

    assertThat(blocked).isCancelled();
    assertThat(alarm).isNotDone();
    assertThat(sent.take().keys()).containsExactly("a1");
  }

  @Test
  void burstIsSentInGroupsThatFitIntoPriorityEnvelopes() throws Exception {
    for (int i = 0; i < 3; i++) {
      var _ =
          batcher.publish(
              "a", OutgoingMessage.of(new byte[6_000]), Wait.none(), Duration.ofHours(1));
    }
    var _ = batcher.flush("a");

    assertThat(sent.take().batches().get(0).groups())
        .extracting(it -> it.messages().size())
        .containsExactly(2, 1);
  }

  @Test
  void flushWaitsForAMessageWhoseCallerHasGivenUp() throws Exception {
    publish("a1").cancel(false);
    CompletableFuture<Void> flushed = batcher.flush("a");

    assertThat(flushed).isNotDone();
    sent.take().succeed();
    assertThat(flushed).succeedsWithin(TIMEOUT);
  }
}
