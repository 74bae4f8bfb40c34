package dev.sorcha.peer.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.client.internal.NodeVersion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests deadlines against given responses of a node. */
@Timeout(60)
final class ExpiryTest {

  private static final Instant FUTURE = Instant.parse("2100-01-01T00:00:00Z");

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Returns a node that delivers one message with these members, and notes its rejection. */
  private FakeNode delivering(Supplier<String> members) throws IOException {
    return new FakeNode((exchange, request) -> {
      if (request.contains("/messages/stream")) {
        exchange.sendResponseHeaders(200, 0);
        String json = "{\"position\":1,\"id\":\"ab\"," + members.get() + "}";
        exchange
            .getResponseBody()
            .write(("event: message\ndata: " + json + "\nbytes: 0\n\n\n").getBytes(UTF_8));
        exchange.getResponseBody().flush();
        ended.join();
        return;
      }
      if (request.contains("/rejections")) {
        events.add(request);
      }
      FakeNode.say(exchange, 200, "{\"pending\":true}");
    });
  }

  @Test
  void flagOfTheNodeOutweighsTheOwnClockAndTheNodeOnlyCountsTheMessage() throws Exception {
    String members = "\"order\":\"late\",\"expired\":true,\"expiresAt\":" + FUTURE.toEpochMilli();
    try (FakeNode node = delivering(() -> members);
        PeerClient peer = node.client().build()) {
      peer.topic("t")
          .subscriber("s")
          .onLate(_ -> events.add("late"))
          .consume(_ -> events.add("handled"));

      assertThat(events.take()).endsWith("/s/rejections?expired=true");
    } finally {
      ended.complete(null);
    }
  }

  @Test
  void messageThatExpiresBetweenAttemptsGoesToTheOtherHandlerWhoseFailureIsRetried()
      throws Exception {
    try (FakeNode node =
            delivering(
                () -> "\"order\":\"next\",\"expiresAt\":" + (System.currentTimeMillis() + 500));
        PeerClient peer = node.client().build()) {
      peer.topic("t")
          .subscriber("s")
          .onFailure(
              FailurePolicy.retryForever().backoff(Duration.ofMillis(20), Duration.ofMillis(20)))
          .onExpired(message -> {
            events.add("expired " + message.isExpired());
            throw new IOException("the log is full");
          })
          .consume(_ -> {
            throw new IOException("the valve is stuck");
          });

      assertThat(List.of(events.take(), events.take())).containsOnly("expired true");
    } finally {
      ended.complete(null);
    }
  }

  @Test
  void nodeWithoutTheGateDeliversNothingAndIsNamed() throws Exception {
    try (FakeNode node =
            new FakeNode((exchange, _) -> {
              exchange.getResponseHeaders().remove(NodeVersion.HEADER);
              FakeNode.say(exchange, 200, "event: message\ndata: {}\nbytes: 0\n\n\n");
            });
        PeerClient peer = node.client().build()) {
      Consumer consumer =
          peer.topic("t").subscriber("s").onFatalError(_ -> {}).consume(_ -> events.add("handled"));

      assertThatThrownBy(consumer::await).hasMessageContainingAll("older than 0.6.0", "upgrade it");
      assertThat(events).isEmpty();
    }
  }

  @Test
  void deadlineIsNoHeaderAndSurvivesTheShortenedEventOfAStream() {
    Message plain = Message.of(Map.of("headers", Map.of("to", "valve")), new byte[0]);
    Message next = plain.withExpiry(FUTURE, true).next("cd", new byte[0]);

    assertThat(plain.expiresAt()).isEmpty();
    assertThat(plain.withExpiry(FUTURE, false).isExpired()).isFalse();
    assertThat(next.expiresAt()).contains(FUTURE);
    assertThat(next.isExpired()).isTrue();
    assertThat(next.headers()).isEqualTo(plain.headers());
    assertThatThrownBy(next.headers()::clear).isInstanceOf(UnsupportedOperationException.class);
  }

  /** The node would also refuse the other messages of the same request. */
  @Test
  void deadlineOutOfRangeIsRefusedAtOnce() {
    for (Instant deadline :
        List.of(
            Instant.EPOCH,
            Instant.ofEpochMilli(1_800_000_000),
            Instant.ofEpochSecond(1_800_000_000_000L),
            Instant.MAX)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> OutgoingMessage.of("").withExpiry(deadline));
    }
  }
}
