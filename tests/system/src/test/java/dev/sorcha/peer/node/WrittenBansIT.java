package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The answer to an operator's ban follows its write. */
@Timeout(120)
@Tag("system")
final class WrittenBansIT {

  private static final String PEER = "b".repeat(64);

  @TempDir private Path root = Path.of("");

  private HttpResponse<String> ask(String method) throws IOException, InterruptedException {
    Path folder = root.resolve("alder");
    String api =
        JsonMapper.shared()
            .readTree(Files.readAllBytes(folder.resolve("node.json")))
            .get("api")
            .asString();
    String body = method.equals("POST") ? "{}" : "";
    return ApiClient.ofNode(api, folder).call(method, "/peers/" + PEER + "/ban", body);
  }

  @Test
  void unwrittenBanAndUnbanAreReported() throws Exception {
    try (Nodes nodes = new Nodes(root)) {
      NodeSettings settings = nodes.settings("alder");
      nodes.start(settings.with(changes -> changes.localListeners = true));
      Path peers = root.resolve("alder").resolve("peers.db");
      try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + peers);
          Statement statement = other.createStatement()) {
        statement.execute("BEGIN IMMEDIATE");
        assertThat(ask("POST").body()).contains("the change will be lost at a restart");
        assertThat(ask("DELETE").body()).contains("the change will be lost at a restart");
        statement.execute("ROLLBACK");
      }

      assertThat(ask("POST").statusCode()).isEqualTo(200);
    }
  }
}
