package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failing handlers, stalled responses and a closing client lose no work. */
@Timeout(60)
final class NothingSkippedTest {

  private static final Duration WAIT = Duration.ofSeconds(30);

  /** Has the deliveries 1 to 5, and accepts every acknowledgement. */
  private static void fiveDeliveries(HttpExchange exchange, String request) throws IOException {
    if (request.contains("/ack")) {
      FakeNode.say(exchange, 200, "{}");
      return;
    }
    long after = Long.parseLong(request.replaceFirst(".*after=(\\d+).*", "$1"));
    ByteBuffer page = ByteBuffer.allocate(5 * 45);
    for (long sequence = after + 1; sequence <= 5; sequence++) {
      page.putLong(sequence).put(new byte[32]).putInt(1).put((byte) 1);
    }
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().write(page.array(), 0, page.position());
  }

  @Test
  void temporaryRefusalThrownByAHandlerEndsTheSubscription() throws Exception {
    PeerException ofAnotherNode = Refusal.silence("another node is away", new IOException());
    List<Long> handled = new CopyOnWriteArrayList<>();
    try (FakeNode node = new FakeNode(NothingSkippedTest::fiveDeliveries);
        PeerClient client = node.client().build()) {
      CompletableFuture<Void> end =
          subscribe(
              client,
              delivery -> {
                if (delivery.sequence() == 3) {
                  throw ofAnotherNode;
                }
                handled.add(delivery.sequence());
              });

      assertThat(end).failsWithin(WAIT).withThrowableThat().withCause(ofAnotherNode);
      assertThat(handled).containsExactly(1L, 2L);
    }
  }

  @Test
  void closeSendsAllAcknowledgements() throws Exception {
    try (FakeNode node = new FakeNode(NothingSkippedTest::fiveDeliveries)) {
      PeerClient client = node.client().build();
      NamedSubscriber orders = client.subscriber("orders");
      CompletionStage<Void> first = orders.acknowledge(1);
      CompletionStage<Void> last = orders.acknowledge(200);

      client.close();

      assertThat(first).succeedsWithin(WAIT);
      // It would have been cancelled if close had not waited for the response.
      assertThat(last).succeedsWithin(WAIT);
      assertThat(orders.acknowledge(201))
          .failsWithin(WAIT)
          .withThrowableThat()
          .withCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void closeWaitsForTheCurrentHandlerAndItsAcknowledgement() throws Exception {
    CompletableFuture<Void> handling = new CompletableFuture<>();
    Thread closer = Thread.currentThread();
    List<CompletionStage<Void>> acknowledgements = new CopyOnWriteArrayList<>();
    try (FakeNode node = new FakeNode(NothingSkippedTest::fiveDeliveries)) {
      PeerClient client = node.client().build();
      CompletableFuture<Void> end =
          subscribe(
              client,
              delivery -> {
                handling.complete(null);
                // The test's thread has no other wait with a timeout than the one in close().
                while (closer.getState() != Thread.State.TIMED_WAITING) {
                  Thread.onSpinWait();
                }
                acknowledgements.add(client.subscriber("orders").acknowledge(delivery.sequence()));
              });
      handling.get();

      client.close();

      assertThat(node.requests).contains("POST /api/v1/subscribers/orders/ack");
      assertThat(end).succeedsWithin(WAIT);
      assertThat(acknowledgements).hasSize(1);
      assertThat(acknowledgements.get(0)).succeedsWithin(WAIT);
    }
  }

  @Test
  void responseThatStallsAfterItsHeadersIsATemporaryFailure() throws Exception {
    CompletableFuture<Void> over = new CompletableFuture<>();
    try (FakeNode node =
        new FakeNode((exchange, request) -> {
          exchange.sendResponseHeaders(request.endsWith("/refused") ? 503 : 200, 2);
          exchange.getResponseBody().write('{');
          exchange.getResponseBody().flush();
          over.join();
        })) {
      Api api =
          new Api(
              () -> new Access(node.address(), "token", Optional.empty()),
              Optional.empty(),
              Duration.ofSeconds(1),
              ForkJoinPool.commonPool());

      for (CompletableFuture<?> response :
          List.of(api.post("/", new byte[1]), api.page("/"), api.open("/refused"))) {
        assertThat(response)
            .failsWithin(30, TimeUnit.SECONDS)
            .withThrowableThat()
            .withCauseInstanceOf(PeerException.Unreachable.class);
      }
    } finally {
      over.complete(null);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3600", "Fri, 31 Dec 9999 23:59:59 GMT"})
  void submissionsFailAtOnceIfTheNodeAsksForALongerPauseThanTheyMayWait(String pause)
      throws Exception {
    try (FakeNode node =
            new FakeNode((exchange, request) -> {
              exchange.getResponseHeaders().add("Retry-After", pause);
              FakeNode.refuse(exchange, 507, "DISK_LOW");
            });
        PeerClient client = node.client().build()) {
      for (int i = 0; i < 2; i++) {
        assertThat(client.submit(new byte[1]))
            .failsWithin(WAIT)
            .withThrowableThat()
            .withCauseInstanceOf(PeerException.DiskLow.class);
      }
      assertThat(node.requests).hasSize(2);
    }
  }

  @Test
  void responseWithoutHeadersIsATemporaryFailure() throws Exception {
    CompletableFuture<Void> over = new CompletableFuture<>();
    try (FakeNode node = new FakeNode((exchange, request) -> over.join())) {
      Api api =
          new Api(
              () -> new Access(node.address(), "token", Optional.empty()),
              Optional.empty(),
              Duration.ofMillis(200),
              ForkJoinPool.commonPool());
      assertThat(api.open("/"))
          .failsWithin(WAIT)
          .withThrowableThat()
          .withCauseInstanceOf(PeerException.Unreachable.class)
          .withMessageContaining("timed out");
    } finally {
      over.complete(null);
    }
  }

  /** Returns the end of the subscription. */
  static CompletableFuture<Void> subscribe(PeerClient client, Consumer<Delivery> handler) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    client
        .deliveriesAfter(0)
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(5);
              }

              @Override
              public void onNext(Delivery delivery) {
                handler.accept(delivery);
              }

              @Override
              public void onError(Throwable failure) {
                end.completeExceptionally(failure);
              }

              @Override
              public void onComplete() {
                end.complete(null);
              }
            });
    return end;
  }
}
