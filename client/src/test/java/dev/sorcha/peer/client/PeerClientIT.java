package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client and answers that a real node gives only in trouble. */
@Timeout(60)
final class PeerClientIT {

  private static final String RECEIPT =
      "{\"schema\":\"submit/v1\",\"hash\":\"ab\",\"sequence\":7,\"already\":false}";

  private static <T> T get(CompletionStage<T> answer) throws Exception {
    return answer.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  @Test
  void submissionIsRepeatedUntilItsOutcomeIsKnown() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    try (FakeNode node =
            new FakeNode((exchange, request) -> {
              switch (attempts.getAndIncrement()) {
                case 0 -> FakeNode.refuse(exchange, 503, "BUSY");
                case 1 -> exchange.close();
                case 2 -> FakeNode.refuse(exchange, 429, "QUEUE_FULL");
                default -> FakeNode.say(exchange, 202, RECEIPT);
              }
            });
        PeerClient client = node.client().build()) {
      assertThat(get(client.submit(new byte[1]))).isEqualTo(new Receipt("ab", 7, false));
      assertThat(attempts).hasValue(4);
    }
  }

  @Test
  void finalRefusalIsNotRepeated() throws Exception {
    try (FakeNode node =
            new FakeNode((exchange, request) -> FakeNode.refuse(exchange, 403, "READ_ONLY"));
        PeerClient client = node.client().build()) {
      assertThatThrownBy(() -> get(client.submit(new byte[1])))
          .hasCauseInstanceOf(PeerException.ReadOnly.class);
      assertThat(node.requests).hasSize(1);
    }
  }

  @Test
  void temporaryRefusalIsTheResultWhenPatienceEnds() throws Exception {
    try (FakeNode node =
            new FakeNode((exchange, request) -> FakeNode.refuse(exchange, 429, "QUEUE_FULL"));
        PeerClient client = node.client().patience(Duration.ofMillis(300)).build()) {
      List<CompletionStage<Receipt>> all = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        all.add(client.submit(new byte[1]));
      }
      for (CompletionStage<Receipt> each : all) {
        assertThatThrownBy(() -> get(each)).hasCauseInstanceOf(PeerException.QueueFull.class);
      }
      assertThat(node.requests).as("all wait together").hasSizeLessThan(200);
    }
  }

  @Test
  void closedClientAnswersWhatItHadAccepted() throws Exception {
    try (FakeNode node =
        new FakeNode((exchange, request) -> {
          sleep(200);
          FakeNode.say(exchange, 202, RECEIPT);
        })) {
      PeerClient client = node.client().build();
      CompletionStage<Receipt> receipt = client.submit(new byte[1]);

      client.close();

      assertThat(receipt.toCompletableFuture()).isCompletedWithValue(new Receipt("ab", 7, false));
      assertThatThrownBy(() -> get(client.submit(new byte[1])))
          .hasCauseInstanceOf(IllegalStateException.class);
      assertThat(NothingSkippedTest.subscribe(client, delivery -> {}))
          .failsWithin(Duration.ofSeconds(30))
          .withThrowableThat()
          .withCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void suspendedReaderStaysAliveAndLeavesTheResumptionToTheOperator() throws Exception {
    AtomicInteger streams = new AtomicInteger();
    try (FakeNode node =
            new FakeNode((exchange, request) -> {
              if (request.contains("/stream") && streams.incrementAndGet() <= 2) {
                FakeNode.refuse(exchange, 409, "SUBSCRIBER_SUSPENDED");
              } else if (request.contains("/stream")) {
                exchange.sendResponseHeaders(200, 0);
                for (String part :
                    List.of("id: 3\nevent: transaction\n", data(3, "aa"), event(4, "bb"))) {
                  exchange.getResponseBody().write(part.getBytes(StandardCharsets.UTF_8));
                  exchange.getResponseBody().flush();
                  sleep(20);
                }
                sleep(500);
              } else if (request.contains("/batch")) {
                FakeNode.refuse(exchange, 410, "CURSOR_TOO_OLD");
              } else if (request.endsWith("/aa")) {
                FakeNode.refuse(exchange, 404, "NOT_FOUND");
              } else if (request.endsWith("/release")) {
                FakeNode.refuse(exchange, 404, "NO_SUCH_PATH");
              } else {
                FakeNode.say(exchange, 200, "bytes");
              }
            });
        PeerClient client = node.client().build()) {
      Reader reader = new Reader(2);
      client.subscriber("orders").deliveries().subscribe(reader);
      List<Delivery> found = reader.all.get(30, TimeUnit.SECONDS);
      assertThat(found).extracting(Delivery::sequence).containsExactly(3L, 4L);
      assertThat(found).extracting(Delivery::hasBytes).containsExactly(false, true);
      assertThat(node.requests).noneMatch(it -> it.contains("/resume") || it.contains("accept="));
    }
  }

  private static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private static String event(long sequence, String hash) {
    return "id: " + sequence + "\nevent: transaction\n" + data(sequence, hash);
  }

  private static String data(long sequence, String hash) {
    return "data: {\"sequence\":%d,\"hash\":\"%s\",\"size\":5}\n\n".formatted(sequence, hash);
  }

  private static final class Reader implements Flow.Subscriber<Delivery> {

    final CompletableFuture<List<Delivery>> all = new CompletableFuture<>();
    private final List<Delivery> found = Collections.synchronizedList(new ArrayList<>());
    private final int wanted;

    Reader(int wanted) {
      this.wanted = wanted;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(wanted);
    }

    @Override
    public void onNext(Delivery delivery) {
      found.add(delivery);
      if (found.size() == wanted) {
        all.complete(found);
      }
    }

    @Override
    public void onError(Throwable refusal) {
      all.completeExceptionally(refusal);
    }

    @Override
    public void onComplete() {
      all.completeExceptionally(new IllegalStateException("ended"));
    }
  }
}
