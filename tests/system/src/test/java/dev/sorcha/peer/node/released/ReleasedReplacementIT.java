package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.released.Program.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Only the authority has to know how to replace a machine. */
@Tag("system")
final class ReleasedReplacementIT {
  private final NodeApi api = new NodeApi();
  @TempDir Path folder;

  @Test
  void releasedNodesJoinAsAReplacementAndAcceptOne() throws Exception {
    try (Program current = Program.cached(folder);
        Program released =
            Program.released("6948564", Files.createDirectory(folder.resolve("released")))) {
      current.output("network create acme --data-dir hub");
      Node hub = current.startNode("hub", "").awaitReady(1);
      Node reader = released.startNode("reader", join(hub, "{\"name\":\"reader\"}"));
      Node old = released.startNode("old", join(hub, "{\"name\":\"shop\"}"));
      api.awaitMesh(List.of(hub, reader.awaitReady(1), old.awaitReady(1)));
      String id = old.fact("id");

      String replacement = join(hub, "{\"name\":\"shop\",\"replace\":true}");
      await().atMost(NodeApi.TIMEOUT).until(() -> !api.linked(reader).contains(id));
      Node next = released.startNode("next", replacement).awaitReady(1);
      api.awaitMesh(List.of(hub, reader, next));
      await()
          .atMost(NodeApi.TIMEOUT)
          .until(() -> api.get(reader, "/network/members").toString().contains(next.fact("id")));
      api.post(next, "/topics/sales/messages", new byte[] {1});

      await()
          .atMost(NodeApi.TIMEOUT)
          .untilAsserted(() ->
              assertThat(api.get(reader, "/messages?topics=sales").at("/messages/0/origin"))
                  .map(JsonNode::asString)
                  .containsExactly(id, "shop", "member"));
    }
  }

  private String join(Node hub, String request) throws Exception {
    return "--join "
        + api.post(hub, "/network/invitations", request).required("invitation").asString();
  }
}
