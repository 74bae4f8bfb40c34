package dev.sorcha.peer.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.api.ApiSamples;
import dev.sorcha.peer.api.ApiTestNode;
import dev.sorcha.peer.api.RawHttp;
import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.listener.Binding;
import dev.sorcha.peer.api.schema.Content;
import dev.sorcha.peer.api.schema.KnownValues;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import dev.sorcha.peer.topics.publishing.RequestChain;
import java.io.IOException;
import java.net.InetAddress;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code docs/openapi.json} is current, and the routes answer as it says. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class OpenApiIT {

  private static final String HASH = TxId.hash("one".getBytes(UTF_8)).hex();

  /** Valid bodies; others are an empty object. */
  private static final Map<String, String> BODIES =
      Map.ofEntries(
          Map.entry("submit", "two"),
          Map.entry("releaseMessages", "{\"topics\":\"*\"}"),
          Map.entry("publishBulk", "\0\5stock\0\1\0\1k\0\1\0\0\0\0\0\2hi"),
          Map.entry("submitBatch", "\0\0\0\3one\0\0\0\0"),
          Map.entry("acknowledge", "{\"sequence\":0}"),
          Map.entry("release", "{\"sequences\":[1]}"),
          Map.entry("extend", "{\"sequences\":[1]}"),
          Map.entry("changeSubscriberTopics", "{\"topics\":[\"stock\"]}"),
          Map.entry("judge", "{\"hash\":\"" + HASH + "\",\"accepted\":true}"),
          Map.entry("retryDeadLetters", "{\"all\":true}"),
          Map.entry("discardDeadLetters", "{\"all\":true}"),
          Map.entry("drain", "{\"atMostMillis\":1}"),
          Map.entry("setLogLevel", "{\"level\":\"debug\",\"seconds\":60}"),
          Map.entry("dismissFinding", "{\"code\":\"history.lost\"}"),
          Map.entry("publishBatch", "{\"messages\":[{\"text\":\"4\"}]}"),
          Map.entry("replaceValues", "{\"values\":{\"tea\":\"270\",\"logo\":{\"data\":\"/w==\"}}}"),
          Map.entry("updateValues", "{\"values\":{\"tea\":null}}"),
          Map.entry("reject", "{\"position\":1}"),
          Map.entry("reportFailure", "{\"sequence\":1,\"error\":\"no account\"}"),
          Map.entry("retryRejections", "{\"all\":true}"),
          Map.entry("moveSubscriber", "{\"to\":\"oldest\"}"),
          Map.entry("discardRejections", "{\"all\":true}"));

  /** They need a private network or validation, which this node has not, or a binary file. */
  private static final Set<String> REFUSED =
      Set.of(
          "changeKey",
          "removeMember",
          "invite",
          "changeRights",
          "withdrawInvitation",
          "takeOver",
          "renewRoot",
          "bundle",
          "findMissing",
          "validate",
          "getUnjudged",
          "listInvalid",
          "retryInvalid",
          "import");

  @AutoClose private final ApiTestNode node = ApiTestNode.withValues("prices");
  private final HttpApi api =
      node.apis.http(
          new Binding(
              InetAddress.ofLiteral("127.0.0.1"), 0, Optional.empty(), List.of(), "/node-1"),
          Duration.ofMillis(50));
  private JsonNode document;

  @BeforeEach
  void fill() throws Exception {
    node.deliver("one".getBytes(UTF_8));
    node.answerPings();
    node.core.answer(
        Input.DrainAsked.class, _ -> new Report.Waiting(ApiSamples.QUEUE, List.of(), false));
    node.core.answer(Input.TraceAsked.class, asked -> ApiSamples.traced(asked.id()));
    node.core.answer(Input.StatusAsked.class, asked -> ApiSamples.offered(asked.id()));
    node.bury(ApiSamples.letter(1, "idle"));
    node.monitor.addEvent("peer-banned", "security", "warning", Map.of("peer", "x"));
    node.store.subscribers().open(ShareOwner.EMBEDDED, "orders", 0, 0, "").join();
    node.store.subscribers().open(ShareOwner.EMBEDDED, "shop", 0, 0, "*").join();
    var message = new MessageContent(ByteString.copyFromUtf8("5"), Map.of("till", "3"));
    node.topics
        .publish("stock", new MessageBatch("", "", List.of(message)), false, new RequestChain())
        .join();
    await().pollInterval(Duration.ofMillis(10)).until(() -> node.topics.lastPosition() == 1);
    document = new JsonMapper().readTree(OpenApi.bytes(""));
  }

  /** {@code -Dupdate} writes the page again. */
  @Test
  void pageIsCurrent() throws IOException {
    Path docs = Checkout.file("docs");
    Path page = docs.resolve("openapi.json");
    if (System.getProperty("update") != null) {
      Files.write(page, OpenApi.bytes(""));
    }

    assertThat(page)
        .as("docs/openapi.json differs from Operations: run OpenApiIT with -Dupdate")
        .hasBinaryContent(OpenApi.bytes(""));
  }

  @Test
  void servesTheDocumentWithoutAToken() throws Exception {
    HttpResponse<byte[]> answer =
        ApiClient.at(api.uri()).get("/openapi.json", BodyHandlers.ofByteArray());

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body()).isEqualTo(OpenApi.bytes(""));
  }

  @Test
  void serverHasThePrefixOfTheRequest() throws Exception {
    HttpResponse<String> answer = ApiClient.at(api.uri()).get("/node-1/openapi.json");

    assertThat(new JsonMapper().readTree(answer.body()).at("/servers/0/url").asString())
        .isEqualTo("/node-1");
    assertThat(document.at("/servers/0/url").asString()).isEqualTo("/");
  }

  @Test
  void everyBodyHasASchemaAndBytesAreBinary() {
    assertThat(document.findValues("content"))
        .isNotEmpty()
        .allSatisfy(content -> assertThat(content.findValue("schema")).isNotEmpty());
    assertThat(document.findValues(HttpListener.BYTES_TYPE))
        .isNotEmpty()
        .allSatisfy(bytes -> assertThat(bytes.at("/schema/format").asString()).isEqualTo("binary"));
  }

  @Test
  void cursorsHave64Bits() {
    List<JsonNode> cursors =
        document.findValues("parameters").stream()
            .flatMap(JsonNode::valueStream)
            .filter(
                one -> Set.of("after", "before", "through").contains(one.path("name").asString()))
            .map(one -> one.get("schema"))
            .filter(schema -> schema.path("type").asString().equals("integer"))
            .toList();

    assertThat(cursors)
        .isNotEmpty()
        .allSatisfy(schema -> assertThat(schema.path("format").asString()).isEqualTo("int64"));
  }

  @Test
  void bodiesAreRequiredWhereRequestsWithoutOneAreRefused() throws Exception {
    for (Operation operation : Operations.ALL) {
      // An empty list of hashes is valid, though pointless.
      if (operation.body().isPresent() && !operation.id().equals("findMissing")) {
        HttpResponse<String> answer = ask(operation, "");

        assertThat(described(operation).at("/requestBody/required").asBoolean())
            .as("%s: %s", operation.id(), answer.body())
            .isEqualTo(answer.statusCode() == 400);
      }
    }
  }

  @Test
  void eventsMatchTheirSchemas() throws Exception {
    for (Operation operation : Operations.ALL) {
      if (operation.answers().stream().noneMatch(OpenApiIT::isStream)) {
        continue;
      }
      JsonNode events = described(operation).findValue("x-events");
      try (RawHttp stream = new RawHttp(api.port())) {
        stream.send(
            "GET %s?after=0 HTTP/1.0\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\n\r\n"
                .formatted(operation.path(), api.port(), node.apis.token()));
        String name = stream.lineFrom("event: ").substring("event: ".length());
        JsonNode data = new JsonMapper().readTree(stream.line().substring("data: ".length()));

        assertThat(faults(data, events.required(name), name)).isEmpty();
      }
    }
  }

  private JsonNode described(Operation operation) {
    return document
        .path("paths")
        .path(operation.path())
        .path(operation.method().toLowerCase(Locale.ROOT));
  }

  @Test
  void answersMatchTheirSchemas() throws Exception {
    Set<String> refused = new TreeSet<>();
    for (Operation operation : Operations.ALL) {
      if (operation.answers().stream().anyMatch(OpenApiIT::isStream)) {
        continue;
      }
      HttpResponse<String> answer = ask(operation, BODIES.getOrDefault(operation.id(), "{}"));
      JsonNode responses = described(operation).path("responses");
      JsonNode described = responses.path(Integer.toString(answer.statusCode()));
      if (described.isMissingNode()) {
        refused.add(operation.id());
        described = document.at("/components/responses/Problem");
      }
      boolean isEmpty = answer.body().isEmpty();
      String type = answer.headers().firstValue("Content-Type").orElse("");
      assertThat(described.path("content").propertyNames())
          .as("%s: %s", operation.id(), answer)
          .containsExactlyElementsOf(isEmpty ? List.of() : List.of(type));
      JsonNode schema = described.path("content").path(type).path("schema");
      if (schema.has("x-line")) {
        for (String line : answer.body().lines().toList()) {
          assertThat(faults(new JsonMapper().readTree(line), schema.get("x-line"), operation.id()))
              .isEmpty();
        }
      } else if (!isEmpty && !type.equals(HttpListener.BYTES_TYPE)) {
        assertThat(faults(new JsonMapper().readTree(answer.body()), schema, operation.id()))
            .as(answer.body())
            .isEmpty();
      }
    }
    assertThat(refused).isEqualTo(new TreeSet<>(REFUSED));
  }

  private static boolean isStream(Operation.Answer answer) {
    return answer
        .content()
        .filter(content -> content.type().equals(HttpListener.EVENTS_TYPE))
        .isPresent();
  }

  private String hashFor(Operation operation) throws Exception {
    return switch (operation.id()) {
      case "getDeadLetter" -> dead();
      case "listMessageIds" -> publishEnvelope();
      default -> HASH;
    };
  }

  private String publishEnvelope() throws Exception {
    Operation publish =
        Operations.ALL.stream().filter(it -> it.id().equals("publish")).findFirst().orElseThrow();
    return new JsonMapper().readTree(ask(publish, "tea").body()).required("envelope").asString();
  }

  private HttpResponse<String> ask(Operation operation, String body) throws Exception {
    String path =
        operation
            .path()
            .replace("{hash}", hashFor(operation))
            .replace("{id}", ApiSamples.OTHER.hex())
            .replaceAll("\\{name}/(rejections|failures|move|skip|topics|extend)", "shop/$1")
            .replace("{name}", "orders")
            .replace("values/{topic}", "values/prices")
            .replace("{topic}", "stock")
            .replace("/expiring", "/expiring?expiresAt=1000000000000")
            .replace("{invitation}", "lab-2")
            .replace("{member}", "lab-2");
    String sent = operation.method().equals("GET") ? "" : body;
    return node.apis.client(api).call(operation.method(), path, sent);
  }

  private static String dead() {
    return ApiSamples.id(1).hex();
  }

  /** {@link #answersMatchTheirSchemas} shows that the routes accept these bodies. */
  @Test
  void acceptedRequestsMatchTheirSchemas() {
    for (Operation operation : Operations.ALL) {
      JsonNode schema = described(operation).at("/requestBody/content/application~1json/schema");
      if (!schema.isMissingNode() && !REFUSED.contains(operation.id())) {
        JsonNode body = new JsonMapper().readTree(BODIES.getOrDefault(operation.id(), "{}"));

        assertThat(faults(body, schema, operation.id())).isEmpty();
      }
    }
  }

  /** Control: a member that the document lacks is refused by name. */
  @Test
  void requestsTakeTheirMembers() throws Exception {
    for (Operation operation : Operations.ALL) {
      Content content = operation.body().map(Operation.Body::content).orElse(null);
      // With a token, signing in needs no body. The other two ignore unknown members.
      if (content instanceof Content.Json request
          && !Set.of("signIn", "acknowledge", "judge").contains(operation.id())) {
        String all =
            Stream.of(request.document().getRecordComponents())
                .map(member -> "\"" + member.getName() + "\":null")
                .collect(Collectors.joining(",", "{", "}"));

        assertThat(ask(operation, all).body()).as(operation.id()).doesNotContain("unknown member");
        assertThat(ask(operation, "{\"other\":1}").body())
            .as(operation.id())
            .contains("other: unknown member");
      }
    }
  }

  @Test
  void acknowledgementsAndVerdictsIgnoreUnknownMembers() throws Exception {
    String delivery = "{\"sequence\":0,\"hash\":\"" + HASH + "\",\"size\":3,\"accepted\":true}";
    for (String id : List.of("acknowledge", "judge")) {
      Operation operation =
          Operations.ALL.stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();

      assertThat(ask(operation, delivery).statusCode()).as(id).isEqualTo(200);
      assertThat(ask(operation, "{\"other\":1}").body()).as(id).contains(": missing");
    }
  }

  /** Compares a value with the part of JSON Schema that the document uses. */
  private List<String> faults(JsonNode value, JsonNode schema, String at) {
    if (schema.has("$ref")) {
      return faults(value, document.at(schema.get("$ref").asString().substring(1)), at);
    }
    if (schema.has("oneOf")) {
      long fitting =
          schema.get("oneOf").valueStream().filter(one -> faults(value, one, at).isEmpty()).count();
      return fitting == 1 ? List.of() : List.of(at + ": fits " + fitting + " schemas");
    }
    List<String> faults = new ArrayList<>();
    JsonNode type = schema.path("type");
    List<String> types =
        type.isArray()
            ? type.valueStream().map(JsonNode::asString).toList()
            : List.of(type.asString());
    if (!types.contains(type(value)) && !(types.contains("number") && value.isNumber())) {
      faults.add(at + ": " + type(value) + " (expected: " + types + ")");
    }
    JsonNode values = schema.path(KnownValues.KEYWORD);
    if (values.isArray() && values.valueStream().noneMatch(value::equals)) {
      faults.add(at + ": " + value + " (expected: " + values + ")");
    }
    if (value.isArray()) {
      value.forEach(item -> faults.addAll(faults(item, schema.path("items"), at + "[]")));
    }
    schema
        .path("required")
        .forEach(name -> {
          if (!value.has(name.asString())) {
            faults.add(at + "." + name.asString() + ": missing");
          }
        });
    if (value.isObject() && (schema.has("properties") || schema.has("additionalProperties"))) {
      for (String name : value.propertyNames()) {
        JsonNode other = schema.path("additionalProperties");
        JsonNode known = schema.path("properties").path(name);
        if (known.isMissingNode() && other.isMissingNode()) {
          faults.add(at + "." + name + ": not in the document");
        } else {
          faults.addAll(
              faults(value.get(name), known.isMissingNode() ? other : known, at + "." + name));
        }
      }
    }
    return faults;
  }

  private static String type(JsonNode value) {
    return switch (value.getNodeType()) {
      case ARRAY -> "array";
      case BOOLEAN -> "boolean";
      case NULL -> "null";
      case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
      case STRING -> "string";
      default -> "object";
    };
  }

  @Test
  void publishingDeclaresItsIdempotencyKey() {
    for (String route : List.of("messages", "batch")) {
      JsonNode parameters =
          JsonMapper.shared()
              .readTree(OpenApi.bytes(""))
              .path("paths")
              .path("/api/v1/topics/{topic}/" + route)
              .at("/post/parameters");
      assertThat(parameters.toString())
          .contains("\"name\":\"Idempotency-Key\",\"in\":\"header\"", "\"name\":\"wait\"")
          .doesNotContain("null");
    }
  }
}
