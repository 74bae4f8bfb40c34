package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.ApiClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Requests that each fit a peer's size limit reach it, however many are published at once. */
@Tag("system")
final class PackingIT {
  private static final int REQUESTS = 60;

  @Test
  void concurrentMessagesReachAPeerWithALowLimit(@TempDir Path root) throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      PeerNode office = nodes.start(nodes.settings("office").with(it -> it.localListeners = true));
      PeerNode shop =
          nodes.start(
              nodes
                  .settings("shop", office)
                  .with(it -> {
                    it.localListeners = true;
                    it.gossip = it.gossip.withMaxTransactionBytes(32 << 10);
                  }));
      Nodes.awaitReachable(1, office, shop);
      ApiClient client =
          ApiClient.ofNode(office.api().orElseThrow(), root.resolve("office")).keepAlive();
      var request = client.posting("/topics/prices/messages", "x".repeat(12_000).getBytes(UTF_8));

      var responses =
          IntStream.range(0, REQUESTS)
              .mapToObj(_ -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
              .toList();

      assertThat(responses).allMatch(it -> it.join().statusCode() < 300);
      await()
          .atMost(Nodes.SOON)
          .untilAsserted(() ->
              assertThat(
                      JsonMapper.shared()
                          .readTree(nodes.read(shop, "messages?topics=prices"))
                          .required("messages")
                          .size())
                  .isEqualTo(REQUESTS));
    }
  }
}
