package dev.sorcha.peer.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Closing a client fails in place of a receipt that the application has ignored. */
@Timeout(60)
final class UnobservedTest {

  private static final List<Function<Peer, ?>> CALLS =
      List.of(
          peer -> peer.topic("t").publish("a"),
          peer -> peer.submit(new byte[1]),
          peer -> peer.submit(new byte[1], Wait.custody()));

  private static FakeNode refusing() throws Exception {
    return new FakeNode((exchange, _) -> FakeNode.refuse(exchange, 403, "MISSING_RIGHT"));
  }

  @Test
  void closingThrowsOnceForARefusalThatWasIgnored() throws Exception {
    try (FakeNode node = refusing()) {
      for (Function<Peer, ?> call : CALLS) {
        PeerClient peer = node.client().build();
        var _ = call.apply(peer);

        assertThatThrownBy(peer::close)
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("has not looked at");
        peer.close();
      }
    }
  }

  @Test
  void closingDoesNotRepeatWhatAStageOrAFlushHasReported() throws Exception {
    try (FakeNode node = refusing();
        PeerClient peer = node.client().build()) {
      Topic topic = peer.topic("t").withLinger(Duration.ofHours(1));
      var _ = topic.publish("a");
      var _ = topic.publish("b");
      assertThatThrownBy(topic.flush().toCompletableFuture()::join)
          .hasMessageContaining("MISSING_RIGHT");

      CompletableFuture<Throwable> seen = new CompletableFuture<>();
      var _ = peer.submit(new byte[1]).whenComplete((_, failure) -> seen.complete(failure));
      assertThat(seen.join()).hasMessageContaining("MISSING_RIGHT");
    }
  }

  @Test
  void closingAcceptsIgnoredSuccesses() throws Exception {
    String receipt = "{\"hash\":\"ab\",\"sequence\":7,\"already\":false}";
    try (FakeNode node =
        new FakeNode((exchange, request) ->
            FakeNode.say(
                exchange, 200, request.contains("/batch") ? "[" + receipt + "]" : receipt))) {
      try (PeerClient peer = node.client().build()) {
        var _ = peer.submit(new byte[1]);
        var _ = peer.submit(new byte[1], Wait.custody());
      }
      assertThat(node.requests).hasSize(2);
    }
  }
}
