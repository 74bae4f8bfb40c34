package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.service.BodyMemory;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.topics.envelope.Envelope;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A stream with blocks must stand for the same messages as one without. */
@Tag("system")
@Timeout(60)
final class MessageBlocksIT {

  private static final String PLAIN = "{'text':'tea'}";
  private static final String EXPIRED = "{'text':'old','expiresAt':1000000000005}";

  @AutoClose private final ApiTestNode node = new ApiTestNode();
  @AutoClose private final HttpClient streams = HttpClient.newHttpClient();
  private HttpApi http;
  private long published;

  /** The types and IDs of the events, and the JSON of their messages with the payloads. */
  private record Read(List<String> events, List<JsonNode> messages) {}

  @BeforeEach
  void open() throws IOException {
    http = node.apis.http(new BodyMemory(32 << 20));
  }

  @Test
  void blockEndsAtOtherHeadersAndAtTheEndOfItsEnvelope() throws Exception {
    String weighed = "{'text':'','headers':{'unit':'kg'}}";
    publish(PLAIN, "{'text':'milk\\n\\n'}", weighed, weighed, PLAIN);
    publish(PLAIN, PLAIN);

    assertThat(eventsOf("after=0")).containsExactly("block 2", "block 4", "message 5", "block 7");
  }

  @Test
  void blockEndsAtAnotherDeadline() throws Exception {
    publish(EXPIRED, EXPIRED, "{'text':'','expiresAt':1000000000006}", PLAIN);

    assertThat(eventsOf("after=0&accept=expired"))
        .containsExactly("block 2", "message 3", "message 4");
  }

  @Test
  void expiredMessageInTheMiddleIsANoticeBetweenTwoBlocks() throws Exception {
    publish(PLAIN, PLAIN, EXPIRED, PLAIN, PLAIN);

    assertThat(eventsOf("after=0")).containsExactly("block 2", "withheld 3", "block 5");
  }

  @Test
  void subscriberGetsNothingOfAWithheldMessageInTheMiddle() throws Exception {
    publish(PLAIN, PLAIN, EXPIRED, PLAIN, PLAIN);

    assertThat(eventsOf("after=0&subscriber=till")).containsExactly("block 2", "block 5");
  }

  @Test
  void readerResumesInsideAnEnvelope() throws Exception {
    publish("{'text':'a'}", "{'text':'b'}", "{'text':'c'}", "{'text':'d'}");

    assertThat(eventsOf("after=2")).containsExactly("block 4");
  }

  @Test
  void blocksStaySmallAlsoInAnEnvelopeThatStaysOnTheDisk() throws Exception {
    String third = "{'text':'" + "x".repeat(30_000) + "'}";
    String large = "{'text':'" + "y".repeat((1 << 20) - 4 * 30_000 - 6) + "'}";
    publish(third, third, third, third, large, PLAIN, PLAIN);
    publish(PLAIN);

    assertThat(eventsOf("after=0"))
        .containsExactly("block 2", "block 4", "message 5", "block 7", "message 8");
  }

  @Test
  void readerThatAsksForACompactStreamGetsWholeMessages() throws Exception {
    publish(PLAIN, PLAIN);

    assertThat(read("after=0&compact=true").events()).containsExactly("message 1", "message 2");
  }

  private void publish(String... messages) throws Exception {
    String body = "{'messages':[" + String.join(",", messages) + "]}";
    var response =
        ApiClient.at(http.uri() + "/api/v1")
            .withToken(node.apis.token())
            .withHeaders("Idempotency-Key", "key" + published)
            .post("/topics/a/batch", body.replace('\'', '"').getBytes(UTF_8));
    assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    published += messages.length;
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> node.topics.lastPosition() == published);
  }

  private List<String> eventsOf(String query) throws Exception {
    Read blocks = read(query + "&blocks=true");
    assertThat(blocks.messages()).isEqualTo(read(query).messages());
    return blocks.events();
  }

  /** Reads through the last message. */
  private Read read(String query) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(http.uri() + "/api/v1/messages/stream?raw=true&" + query))
            .header("Authorization", "Bearer " + node.apis.token());
    Read read = new Read(new ArrayList<>(), new ArrayList<>());
    try (InputStream in =
        new BufferedInputStream(
            streams.send(request.build(), BodyHandlers.ofInputStream()).body())) {
      while (read.events().isEmpty() || !read.events().getLast().endsWith(" " + published)) {
        readEvent(in, read);
      }
    }
    return read;
  }

  private static void readEvent(InputStream in, Read read) throws IOException {
    Map<String, String> fields = new HashMap<>();
    byte[] raw = {};
    for (String line = lineOf(in); !line.isEmpty(); line = lineOf(in)) {
      String[] field = line.split(": ?", 2);
      fields.put(field[0], field[1]);
      if (field[0].equals("bytes")) {
        raw = in.readNBytes(Integer.parseInt(field[1]));
        assertThat(lineOf(in)).isEmpty();
      }
    }
    if (fields.containsKey("event")) {
      read.events().add(fields.get("event") + " " + fields.get("id"));
      var json = (ObjectNode) JsonMapper.shared().readTree(fields.get("data"));
      read.messages()
          .addAll(
              "block".equals(fields.get("event"))
                  ? messagesOf(json, raw)
                  : List.of(json.put("text", new String(raw, UTF_8))));
    }
  }

  private static List<ObjectNode> messagesOf(ObjectNode first, byte[] raw) {
    TxId identity = TxId.at(raw, 0);
    ByteBuffer block = ByteBuffer.wrap(raw).position(TxId.BYTES);
    int index = block.getInt();
    List<ObjectNode> messages = new ArrayList<>();
    while (block.hasRemaining()) {
      byte[] payload = new byte[block.getInt()];
      block.get(payload);
      ObjectNode message =
          first
              .deepCopy()
              .put("id", Envelope.messageId(identity, index + messages.size()).hex())
              .put("size", payload.length)
              .put("text", new String(payload, UTF_8));
      for (String name : List.of("position", "number", "requestIndex")) {
        message.put(name, first.required(name).asInt() + messages.size());
      }
      messages.add(message);
    }
    return messages;
  }

  private static String lineOf(InputStream in) throws IOException {
    var line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      assertThat(next).as("the stream has ended").isNotNegative();
      line.write(next);
    }
    return line.toString(UTF_8);
  }
}
