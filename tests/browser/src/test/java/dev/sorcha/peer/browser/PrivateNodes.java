package dev.sorcha.peer.browser;

import com.google.gson.JsonParser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.test.BrowserNodes;
import dev.sorcha.peer.test.TestNetwork;
import dev.sorcha.peer.test.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Real nodes of the private network {@code acme} on loopback, each with a dashboard. */
final class PrivateNodes implements AutoCloseable {

  private String invitation = "";
  private final TestNetwork network;

  PrivateNodes() {
    this((_, _) -> {});
  }

  /** Starts the first node. The settings of each node can be changed by its number. */
  PrivateNodes(BiConsumer<Integer, NodeSettings.Changes> settings) {
    network = BrowserNodes.network(1, settings.andThen(this::prepareFolder)).withApi().start();
  }

  private void prepareFolder(int number, NodeSettings.Changes changes) {
    try {
      if (number == 0) {
        Networks.create(
            changes.dataDir, "acme", "first", List.of(), false, "", Duration.ofDays(90));
      } else {
        Networks.tryToJoin(changes.dataDir, SecuritySettings.DEFAULT, invitation);
      }
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  /** Starts another node with the line of an invitation. */
  TestNode join(String line) {
    invitation = line;
    TestNode node = network.join();
    network.await(() -> BrowserNodes.running(node).status().join().reachable() > 0);
    return node;
  }

  /** Invites a member through the API, and starts it. */
  TestNode admit(String name) throws IOException, InterruptedException {
    return admitWith("{\"name\":\"" + name + "\"}");
  }

  /** The same for a leaf that receives one topic. */
  TestNode admitLeaf(String name, String topic) throws IOException, InterruptedException {
    return admitWith(
        "{\"name\":\"%s\",\"role\":\"leaf\",\"receive\":[\"%s\"]}".formatted(name, topic));
  }

  private TestNode admitWith(String request) throws IOException, InterruptedException {
    String body = post("network/invitations", request);
    return join(JsonParser.parseString(body).getAsJsonObject().get("invitation").getAsString());
  }

  /** Calls the API of the first node, and returns the response. */
  String post(String path, String json) throws IOException, InterruptedException {
    String token = Files.readString(first().dataFolder().resolve("api.token")).strip();
    HttpRequest request =
        HttpRequest.newBuilder(first().api().orElseThrow().resolve("/api/v1/" + path))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  TestNetwork network() {
    return network;
  }

  /** The node with the authority's key. */
  TestNode first() {
    return network.node(0);
  }

  /** Signs in at a node . */
  static Page open(BrowserContext context, TestNode node) {
    Page page = context.newPage();
    page.navigate(BrowserNodes.running(node).signInLink().orElseThrow().toString());
    Chromium.awaitLive(page);

    return page;
  }

  @Override
  public void close() {
    network.close();
  }
}
