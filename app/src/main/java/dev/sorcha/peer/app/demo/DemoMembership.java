package dev.sorcha.peer.app.demo;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * Makes the nodes of a demo members of a private network, by the same steps that an operator takes.
 * A folder that an earlier demo has kept stays the member that it is.
 */
final class DemoMembership {

  private static final String NETWORK = "demo";
  private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(90);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private DemoMembership() {}

  /** Creates the network in the folder of its first node. */
  static void create(Path folder, String name) throws IOException {
    if (!isMember(folder)) {
      Networks.create(folder, NETWORK, name, List.of(), false, "", CERTIFICATE_LIFETIME);
    }
  }

  /** Gets an invitation from the first node, and joins with it. */
  static void join(Path folder, String name, PeerNode first, Path firstFolder) throws IOException {
    if (!isMember(folder)) {
      Networks.tryToJoin(folder, SecuritySettings.DEFAULT, invite(name, first, firstFolder));
    }
  }

  static boolean isMember(Path folder) {
    return Files.isDirectory(folder.resolve("network"));
  }

  private static String invite(String name, PeerNode first, Path firstFolder) throws IOException {
    String token = Files.readString(firstFolder.resolve("api.token")).strip();
    String body = JsonMapper.shared().writeValueAsString(Map.of("name", name, "by", "demo"));
    HttpRequest request =
        HttpRequest.newBuilder(first.api().orElseThrow().resolve("/api/v1/network/invitations"))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient client = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("the invitation was refused: " + response.body());
      }
      return JsonMapper.shared().readTree(response.body()).path("invitation").asString();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the invitation", stopped);
    }
  }
}
