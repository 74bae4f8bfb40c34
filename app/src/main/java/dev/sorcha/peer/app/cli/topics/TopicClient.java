package dev.sorcha.peer.app.cli.topics;

import dev.sorcha.peer.api.model.TopicJson;
import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.LargeDocuments;
import dev.sorcha.peer.app.cli.client.NodeClient;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.http.EventStream;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.topics.envelope.MessageMarks;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Calls the routes about topics. */
public final class TopicClient {

  /** A list is for looking, so it shows what the node keeps from other readers. */
  private static final String EVERYTHING = "&accept=expired,retired,markers";

  private final NodeClient client;

  public TopicClient(NodeClient client) {
    this.client = client;
  }

  /**
   * Publishes messages with the same headers and deadline, all or none.
   *
   * @param key the idempotency key
   */
  Document<TopicJson.Published> publish(
      String topic,
      List<byte[]> payloads,
      Map<String, String> headers,
      MessageMarks marks,
      String key)
      throws NodeUnreachable, ApiProblem {
    boolean isBatch = payloads.size() > 1;
    Map<String, String> fields = new HashMap<>();
    fields.put("Idempotency-Key", '"' + key + '"');
    fields.put("Content-Type", isBatch ? "application/json" : "application/octet-stream");
    if (!isBatch) {
      headers.forEach(
          (name, value) -> fields.put("Sorcha-Header-" + name, NodeClient.encoded(value)));
    }
    long deadline = marks.expiresAt();
    String route =
        isBatch || deadline == 0
            ? (isBatch ? "/batch" : "/messages") + client.custodyQuery()
            : "/expiring?expiresAt=" + deadline + client.custodyQuery().replace('?', '&');
    byte[] body = isBatch ? batch(payloads, headers, deadline) : payloads.getFirst();
    JsonNode response = client.post("/api/v1/topics/" + topic + route, fields, body);
    if (response instanceof ObjectNode object) {
      // The request has not waited, so these say nothing.
      object.remove(List.of("reached", "nodes"));
    }
    return Document.of(response, TopicJson.Published.class);
  }

  private static byte[] batch(List<byte[]> payloads, Map<String, String> headers, long deadline) {
    ObjectNode common = JsonNodeFactory.instance.objectNode();
    headers.forEach(common::put);
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    ArrayNode messages = request.putArray("messages");
    for (byte[] payload : payloads) {
      ObjectNode message = messages.addObject();
      message.put("data", Base64.getEncoder().encodeToString(payload)).set("headers", common);
      if (deadline != 0) {
        message.put("expiresAt", deadline);
      }
    }
    return CliJson.text(request).getBytes(StandardCharsets.UTF_8);
  }

  /** Whether a topic has priority at the node; false if the token may not read its settings. */
  boolean hasPriority(String topic) throws NodeUnreachable {
    try {
      return client
          .get("/api/v1/config")
          .path("settings")
          .valueStream()
          .filter(setting -> setting.path("key").asString().equals("Topics.Priority"))
          .map(setting -> List.of(setting.path("value").asString().split(", ")))
          .anyMatch(patterns -> TopicPatterns.matches(patterns, topic));
    } catch (ApiProblem _) {
      return false;
    }
  }

  Document<TopicJson.TopicList> topics() throws NodeUnreachable, ApiProblem {
    return client.get("/api/v1/topics", TopicJson.TopicList.class);
  }

  Document<TopicJson.TopicList> topics(String patterns, String after, int limit)
      throws NodeUnreachable, ApiProblem {
    String path =
        "/api/v1/topics?topics=%s&after=%s&limit=%s"
            .formatted(NodeClient.encoded(patterns), NodeClient.encoded(after), limit);
    return client.get(path, TopicJson.TopicList.class);
  }

  /** Streams the messages that a query selects. */
  EventStream messages(String query) throws NodeUnreachable, ApiProblem {
    return new EventStream(
        client.deliveries("/api/v1/messages/stream?" + query + "&gaps=true"),
        CliJson.MAX_DOCUMENT_BYTES);
  }

  /** Returns the messages that a query selects, oldest first. There may be more after the last. */
  public List<Document<TopicJson.Message>> page(String query)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    return LargeDocuments.get(
            client, "/api/v1/messages?" + query + EVERYTHING, TopicJson.Page.class)
        .elements("messages", TopicJson.Message.class);
  }

  /** Returns the time by the node's clock, which the client learns from a response. */
  public Instant now() throws NodeUnreachable, ApiProblem {
    client.get("/api/v1/topics?limit=1");
    return client.now();
  }
}
