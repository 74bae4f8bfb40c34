package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The gaps that a node reports reach the application. */
@Timeout(60)
final class GapTest {

  private static final String JSON = "{\"after\":1,\"through\":4,\"cause\":\"damaged\"}";
  private static final Gap GAP = new Gap(1, 4, "damaged");
  private static final String HASH = "00".repeat(32);

  private final List<Delivery> received = new ArrayList<>();

  private static void page(HttpExchange exchange, long sequence) throws IOException {
    exchange.sendResponseHeaders(200, 0);
    ByteBuffer row = ByteBuffer.allocate(45).putLong(sequence).put(new byte[32]).putInt(1);
    exchange.getResponseBody().write(row.array());
  }

  private static String problem(int status, String code) {
    return "{\"status\":" + status + ",\"code\":\"" + code + "\",\"gap\":" + JSON + "}";
  }

  private static String event(long sequence, String members) {
    return "event: transaction\ndata: {\"sequence\":%d,\"hash\":\"%s\"%s}\n\n"
        .formatted(sequence, HASH, members);
  }

  /** Reads until the subscription fails, and returns the failure. */
  private PeerException read(Flow.Publisher<Delivery> deliveries) {
    CompletableFuture<Throwable> end = new CompletableFuture<>();
    deliveries.subscribe(
        new Flow.Subscriber<>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
          }

          @Override
          public void onNext(Delivery delivery) {
            received.add(delivery);
          }

          @Override
          public void onError(Throwable failure) {
            end.complete(failure);
          }

          @Override
          public void onComplete() {
            end.completeExceptionally(new AssertionError("ended without a failure"));
          }
        });
    return (PeerException) end.join();
  }

  @Test
  void readerWithItsOwnCursorGetsTheGapsOfPagesAndRefusals() throws Exception {
    FakeNode.Answer answer =
        (exchange, request) -> {
          if (request.contains("after=1&")) {
            exchange.getResponseHeaders().add("Sorcha-Gap", JSON);
            page(exchange, 5);
          } else {
            FakeNode.say(exchange, 410, problem(410, "CURSOR_TOO_OLD"));
          }
        };
    try (FakeNode node = new FakeNode(answer);
        PeerClient client = node.client().build()) {
      PeerException end = read(client.deliveriesAfter(1, "ab".repeat(32)));

      assertThat(received).extracting(Delivery::gap).containsExactly(Optional.of(GAP));
      assertThat(end).isInstanceOf(PeerException.CursorTooOld.class);
      assertThat(end.gap()).contains(GAP);
      assertThat(node.requests.get(0)).endsWith("&afterHash=" + "ab".repeat(32));
      assertThat(node.requests.get(1)).contains("after=5&").endsWith("&afterHash=" + HASH);
    }
  }

  @Test
  void damageFoundAfterItsEventIsAGapAndNotADeliveryWithoutBytes() throws Exception {
    AtomicBoolean found = new AtomicBoolean();
    FakeNode.Answer answer =
        (exchange, request) -> {
          if (request.contains("/batch?after=1&")) {
            found.set(true);
            FakeNode.say(exchange, 410, problem(410, "CURSOR_TOO_OLD"));
          } else if (request.contains("/batch")) {
            page(exchange, 5);
          } else if (request.contains("/stream")) {
            String events = found.get() ? event(5, ",\"gap\":" + JSON) : event(2, "");
            String removed = "event: removed\ndata: " + problem(404, "NO_SUCH_SUBSCRIBER");
            FakeNode.say(exchange, 200, events + removed + "\n\n");
          } else {
            FakeNode.say(exchange, 404, "{\"status\":404,\"code\":\"NOT_FOUND\"}");
          }
        };
    try (FakeNode node = new FakeNode(answer);
        PeerClient client = node.client().build()) {
      read(client.subscriber("orders").deliveries());

      assertThat(received).extracting(Delivery::sequence).containsExactly(5L);
      assertThat(received.get(0).gap()).contains(GAP);
    }
  }

  @Test
  void resumedSubscriberGetsTheRowsBeforeTheGapAndThenTheGap() throws Exception {
    AtomicBoolean resumed = new AtomicBoolean();
    FakeNode.Answer answer =
        (exchange, request) -> {
          if (request.endsWith("/release")) {
            // The reader checks its subscriber before it reconnects.
            resumed.set(true);
            FakeNode.say(exchange, 200, "{}");
          } else if (request.contains("/batch")) {
            page(exchange, resumed.get() ? 5 : 1);
          } else if (resumed.get()) {
            String removed = "event: removed\ndata: " + problem(404, "NO_SUCH_SUBSCRIBER");
            FakeNode.say(exchange, 200, event(5, ",\"gap\":" + JSON) + removed + "\n\n");
          } else {
            String lagged = "event: lagged\ndata: " + problem(409, "SUBSCRIBER_SUSPENDED");
            FakeNode.say(exchange, 200, event(1, "") + lagged + "\n\n");
          }
        };
    try (FakeNode node = new FakeNode(answer);
        PeerClient client = node.client().build()) {
      read(client.subscriber("orders").onGap(_ -> {}).deliveries());

      assertThat(node.requests.getFirst()).contains("accept=loss");
      assertThat(received).extracting(Delivery::sequence).containsExactly(1L, 5L);
      assertThat(received)
          .extracting(Delivery::gap)
          .containsExactly(Optional.empty(), Optional.of(GAP));
    }
  }
}
