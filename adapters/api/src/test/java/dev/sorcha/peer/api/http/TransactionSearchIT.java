package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.support.ApiClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Timeout(120)
final class TransactionSearchIT {

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  private final ApiClient client = node.apis.client(node.apis.http());

  private JsonNode search(String query) throws Exception {
    return JsonMapper.shared().readTree(client.get("/api/v1/transactions?" + query).body());
  }

  /** Follows the cursor, because a step may also end when its time is over. */
  private List<Long> sequences(String query) throws Exception {
    List<Long> found = new ArrayList<>();
    for (long before = Integer.MAX_VALUE; before != 0; ) {
      JsonNode page = search(query + "&before=" + before);
      page.path("transactions").forEach(row -> found.add(row.path("sequence").asLong()));
      before = page.path("next").asLong();
    }
    return found;
  }

  @Test
  void everyMatchIsOnExactlyOnePageNewestFirst() throws Exception {
    node.deliver(
        IntStream.rangeClosed(1, 600)
            .mapToObj(i -> ((i % 86 == 0 || i == 1 ? "Needle " : "hay ") + i).getBytes(UTF_8))
            .toList());

    assertThat(sequences("q=needle&limit=2"))
        .containsExactly(516L, 430L, 344L, 258L, 172L, 86L, 1L);
    assertThat(sequences("q=straw")).isEmpty();
    assertThat(search("q=" + "x".repeat(257)).path("code").asString()).isEqualTo("BAD_PARAMETER");
  }
}
