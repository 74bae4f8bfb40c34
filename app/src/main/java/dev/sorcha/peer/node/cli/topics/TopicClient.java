package dev.sorcha.peer.node.cli.topics;

import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.node.api.model.TopicJson;
import dev.sorcha.peer.node.cli.client.ApiProblem;
import dev.sorcha.peer.node.cli.client.LargeDocuments;
import dev.sorcha.peer.node.cli.client.NodeClient;
import dev.sorcha.peer.node.cli.client.NodeUnreachable;
import dev.sorcha.peer.node.cli.http.EventStream;
import dev.sorcha.peer.node.cli.json.CliJson;
import dev.sorcha.peer.node.cli.json.Document;
import dev.sorcha.peer.node.cli.terminal.CommandFailed;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.topics.envelope.MessageMarks;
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

/** Calls the routes about topics. A node without them is a {@link CommandFailed}. */
public final class TopicClient {

  private final NodeClient client;

  private interface Call<T> {
    T make() throws CommandFailed, NodeUnreachable, ApiProblem;
  }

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
      throws CommandFailed, NodeUnreachable, ApiProblem {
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
    Call<JsonNode> post = () -> client.post("/api/v1/topics/" + topic + route, fields, body);
    JsonNode response = deadline == 0 ? call(post) : callWithDeadline(post);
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

  Document<TopicJson.TopicList> topics() throws CommandFailed, NodeUnreachable, ApiProblem {
    return call(() -> client.get("/api/v1/topics", TopicJson.TopicList.class));
  }

  Document<TopicJson.TopicList> topics(String patterns, String after, int limit)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    String path =
        "/api/v1/topics?topics=%s&after=%s&limit=%s"
            .formatted(NodeClient.encoded(patterns), NodeClient.encoded(after), limit);
    JsonNode page = call(() -> client.get(path));
    if (!page.has("truncated")) {
      throw new CommandFailed(
          ExitCode.FAILED, "the node cannot filter or page topics: upgrade it to 0.3.0 or later");
    }
    return Document.of(page, TopicJson.TopicList.class);
  }

  /** Streams the messages that a query selects. */
  EventStream messages(String query) throws CommandFailed, NodeUnreachable, ApiProblem {
    return new EventStream(
        call(() -> client.deliveries("/api/v1/messages/stream?" + query + "&gaps=true")),
        CliJson.MAX_DOCUMENT_BYTES);
  }

  /** Returns the messages that a query selects, oldest first. There may be more after the last. */
  public List<Document<TopicJson.Message>> page(String query)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    return call(() -> LargeDocuments.get(client, "/api/v1/messages?" + query, TopicJson.Page.class))
        .elements(TopicJson.Page::messages, TopicJson.Message.class);
  }

  /** Returns the time by the node's clock, which the client learns from a response. */
  public Instant now() throws CommandFailed, NodeUnreachable, ApiProblem {
    call(() -> client.get("/api/v1/topics?limit=1"));
    return client.now();
  }

  private static <T> T callWithDeadline(Call<T> call)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return call.make();
    } catch (ApiProblem problem) {
      if (problem.code().equals("NO_SUCH_PATH")
          || String.valueOf(problem.getMessage()).contains("expiresAt: unknown member")) {
        throw new CommandFailed(
            ExitCode.REFUSED,
            "the node cannot publish a message with a deadline: upgrade it to 0.5.0 or later");
      }
      throw problem;
    }
  }

  private static <T> T call(Call<T> call) throws CommandFailed, NodeUnreachable, ApiProblem {
    try {
      return call.make();
    } catch (ApiProblem problem) {
      if (problem.code().equals("NO_SUCH_PATH")) {
        throw new CommandFailed(
            problem.exitCode(),
            "the node does not support topics (NO_SUCH_PATH): upgrade it from 0.1.0 to 0.2.0 or"
                + " later");
      }
      if (problem.code().equals("BAD_TOPIC")
          && String.valueOf(problem.getMessage()).matches(".*topic: '(origin:|key:valid').*")) {
        throw new CommandFailed(
            problem.exitCode(),
            "the node cannot filter by origin or key: upgrade it to 0.3.0 or later");
      }
      throw problem;
    }
  }
}
