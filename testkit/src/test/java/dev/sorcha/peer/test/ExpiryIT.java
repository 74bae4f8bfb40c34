package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.node.local.LocalPeers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with deadlines in the Java client, over HTTP and inside the node. */
@Tag("system")
@Timeout(120)
final class ExpiryIT {
  private static final Instant PAST = Instant.parse("2001-01-01T00:00:00Z");
  private static final Instant FUTURE = Instant.parse("2100-01-01T00:00:00Z");

  @RegisterExtension final TestNetwork network = TestNetwork.of(1).withApi();

  private Peer connect(boolean isEmbedded) throws IOException {
    return isEmbedded
        ? new LocalPeers(network.node(0)::peer).connect()
        : PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredMessagesReachTheirOwnHandlerOrElseAreCounted(boolean isEmbedded) throws Exception {
    try (Peer peer = connect(isEmbedded)) {
      Topic commands = peer.topic("commands").withLinger(Duration.ofMinutes(1));
      // The first two share an event of the stream, and the third is too large for a bulk request.
      var _ = commands.publish(OutgoingMessage.of("a").withExpiry(PAST).withHeader("to", "valve"));
      var _ = commands.publish(OutgoingMessage.of("b").withHeader("to", "valve").withExpiry(PAST));
      var _ = commands.publish(OutgoingMessage.of(new byte[600 << 10]).withExpiry(PAST));
      var _ = commands.publish(OutgoingMessage.of("timely").withExpiry(FUTURE).withKey("k"));
      var _ = commands.publish("lasting");
      commands.flush().toCompletableFuture().get();
      BlockingQueue<Message> handled = new LinkedBlockingQueue<>();
      List<Message> expired = new ArrayList<>();

      commands.subscriber("told").onExpired(expired::add).startAfter(0).consume(handled::add);

      assertThat(List.of(handled.take(), handled.take()))
          .extracting(Message::expiresAt)
          .containsExactly(Optional.of(FUTURE), Optional.empty());
      assertThat(expired)
          .extracting(it -> it.expiresAt().orElseThrow())
          .containsExactly(PAST, PAST, PAST);
      assertThat(expired.get(1).headers()).hasToString("{to=valve}");

      commands.subscriber("plain").startAfter(0).consume(handled::add);

      assertThat(handled.take().text()).isEqualTo("timely");
      await()
          .untilAsserted(() ->
              assertThat(LocalApi.call(network.node(0), "GET", "/subscribers", ""))
                  .contains("\"expired\":3"));
    }
  }
}
