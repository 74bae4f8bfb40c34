package dev.sorcha.peer.api.http;

import static dev.sorcha.peer.api.schema.Schemas.schema;

import dev.sorcha.peer.api.httpserver.HttpListener;
import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.model.ProblemJson;
import dev.sorcha.peer.api.schema.Content;
import dev.sorcha.peer.api.schema.Schemas;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpStatus;

/** Describes {@link Operations} as an OpenAPI 3.1 document, from which tools generate clients. */
final class OpenApi {

  private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");

  private static final Map<String, String> PATH_PARAMETERS =
      Map.of(
          "hash",
          "SHA-256 of the transaction: hex, Base64url, or percent-encoded Base64",
          "name",
          "Name of the subscriber: 1 to 64 of a-z, 0-9, '.', '_' and '-'",
          "id",
          "ID of the peer: 64 hex digits",
          "topic",
          "Name of the topic",
          "invitation",
          "ID or name of the invitation",
          "member",
          "ID or name of the member");

  /** The documents that clients have asked for: without a prefix, and with the configured one. */
  private static final Map<String, byte[]> DOCUMENTS = new ConcurrentHashMap<>();

  private final Schemas schemas = new Schemas();
  private final Properties notes = notes();

  private OpenApi() {}

  /** Returns the document of a node with this path prefix, as indented JSON. */
  static byte[] bytes(String prefix) {
    return DOCUMENTS
        .computeIfAbsent(prefix, _ -> ApiJson.indented(new OpenApi().document(prefix)))
        .clone();
  }

  /** Sends the document. Its server has the path prefix under which the client asked for it. */
  static void show(Context ctx) {
    ctx.contentType(ApiJson.TYPE).result(bytes(HttpListener.path(ctx, "")));
  }

  /** Reads the longer descriptions of operations, by their IDs. */
  static Properties notes() {
    try (InputStream in = OpenApi.class.getResourceAsStream("operations.properties")) {
      Properties read = new Properties();
      read.load(Objects.requireNonNull(in, "operations.properties"));
      return read;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Object> document(String prefix) {
    Map<String, Object> paths = new LinkedHashMap<>();
    for (Operation operation : Operations.ALL) {
      @SuppressWarnings("unchecked")
      Map<String, Object> path =
          (Map<String, Object>)
              paths.computeIfAbsent(operation.path(), _ -> new LinkedHashMap<String, Object>());
      path.put(operation.method().toLowerCase(Locale.ROOT), describe(operation));
    }
    Map<String, Object> problem = content(ApiJson.PROBLEM_TYPE, schemas.answer(ProblemJson.class));
    Map<String, Object> document = schema("openapi", "3.1.0");
    document.put("info", schema("title", "Sorcha Peer", "version", "v1"));
    document.put("servers", List.of(schema("url", prefix.isEmpty() ? "/" : prefix)));
    document.put("security", List.of(schema("token", List.of())));
    document.put("paths", paths);
    Map<String, Object> components = schema("schemas", schemas.named());
    components.put("responses", schema("Problem", described("The request failed", problem)));
    components.put("securitySchemes", schema("token", schema("type", "http", "scheme", "bearer")));
    document.put("components", components);
    return document;
  }

  private static Map<String, Object> content(String type, Map<String, Object> schema) {
    return schema(type, schema("schema", schema));
  }

  private static Map<String, Object> described(String description, Map<String, Object> content) {
    return schema("description", description, "content", content);
  }

  private Map<String, Object> describe(Operation operation) {
    Map<String, Object> described = schema("operationId", operation.id());
    described.put("tags", List.of(operation.path().split("/", -1)[3]));
    described.put("summary", operation.summary());
    String right = "Needs the right '" + operation.right().word() + "'. ";
    described.put("description", (right + notes.getProperty(operation.id(), "")).strip());
    List<Object> parameters = parameters(operation);
    if (!parameters.isEmpty()) {
      described.put("parameters", parameters);
    }
    operation.body().ifPresent(body -> described.put("requestBody", describe(body)));
    Map<String, Object> responses = new LinkedHashMap<>();
    for (Operation.Answer answer : operation.answers()) {
      responses.put(Integer.toString(answer.status()), describe(answer));
    }
    responses.put("default", schema("$ref", "#/components/responses/Problem"));
    described.put("responses", responses);
    return described;
  }

  private static List<Object> parameters(Operation operation) {
    List<Object> parameters = new ArrayList<>();
    PARAMETER
        .matcher(operation.path())
        .results()
        .map(MatchResult::group)
        .map(braced -> braced.substring(1, braced.length() - 1))
        .forEach(name -> {
          Map<String, Object> parameter = schema("name", name, "in", "path");
          parameter.put("required", true);
          parameter.put("description", Objects.requireNonNull(PATH_PARAMETERS.get(name), name));
          parameter.put("schema", schema("type", "string"));
          parameters.add(parameter);
        });
    for (Operation.Query query : operation.query()) {
      Map<String, Object> parameter =
          schema("name", query.name(), "in", query.isHeader() ? "header" : "query");
      if (query.isRequired()) {
        parameter.put("required", true);
      }
      parameter.put("description", query.meaning());
      parameter.put("schema", query.schema());
      parameters.add(parameter);
    }
    return parameters;
  }

  private Map<String, Object> describe(Operation.Answer answer) {
    String status = HttpStatus.getMessage(answer.status());
    if (answer.content().isEmpty()) {
      return schema("description", status);
    }
    Content content = answer.content().get();
    return described(status, content(content.type(), schemaOf(content)));
  }

  private Map<String, Object> describe(Operation.Body body) {
    Content content = body.content();
    Map<String, Object> schema =
        content instanceof Content.Json json ? schemas.request(json.document()) : schemaOf(content);
    return schema("required", body.isRequired(), "content", content(content.type(), schema));
  }

  /**
   * OpenAPI 3.1 cannot describe the items of a stream. A stream is therefore a string, and an
   * extension refers to the schemas of its items, for which generators create types.
   */
  private Map<String, Object> schemaOf(Content content) {
    return switch (content) {
      case Content.Json json -> schemas.answer(json.document());
      case Content.JsonArray array ->
          schema("type", "array", "items", schemas.answer(array.item()));
      case Content.Bytes bytes -> string(bytes.description(), "format", "binary");
      case Content.JsonLines lines ->
          string(
              "One JSON document per line, with the schema in x-line",
              "x-line",
              schemas.answer(lines.line()));
      case Content.Events events -> {
        Map<String, Object> data = new TreeMap<>();
        events.data().forEach((name, document) -> data.put(name, schemas.answer(document)));
        yield string(
            "Server-sent events, with the schema of each event's data in x-events",
            "x-events",
            data);
      }
    };
  }

  private static Map<String, Object> string(String description, String key, Object value) {
    Map<String, Object> string = schema("type", "string", "description", description);
    string.put(key, value);
    return string;
  }
}
