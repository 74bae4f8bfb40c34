package dev.sorcha.peer.api.httpserver;

import dev.sorcha.peer.api.model.ApiJson;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Strict reader of a request's JSON object. It refuses unknown and duplicate members and wrong
 * types, and names the member: a misspelt limit must not become "no limit". The member {@code
 * schema} is always allowed; null means absent. Only {@link #readIgnoringUnknown} is more lenient.
 */
public final class JsonBody {

  private static final int MAX_SHOWN = 40;

  private final JsonNode object;

  private JsonBody(JsonNode object) {
    this.object = object;
  }

  /**
   * Reads the body of a request.
   *
   * @param maxBytes largest accepted body
   * @param example valid document, for messages
   * @param members members that the route accepts
   * @throws ApiException with TOO_LARGE, WRONG_CONTENT_ENCODING or BAD_PARAMETER
   */
  public static JsonBody read(Context ctx, int maxBytes, String example, String... members)
      throws IOException {
    return of(bytes(ctx, maxBytes), example, members);
  }

  /**
   * Reads the body of a request and ignores the members that nobody asks for. This suits routes to
   * which applications send back a whole delivery.
   */
  public static JsonBody readIgnoringUnknown(Context ctx, int maxBytes, String example)
      throws IOException {
    return new JsonBody(parse(bytes(ctx, maxBytes), example));
  }

  /** Reads the body of a request; empty if there is none. */
  public static Optional<JsonBody> readIfAny(
      Context ctx, int maxBytes, String example, String... members) throws IOException {
    byte[] body = bytes(ctx, maxBytes);
    return body.length == 0 ? Optional.empty() : Optional.of(of(body, example, members));
  }

  private static byte[] bytes(Context ctx, int maxBytes) throws IOException {
    HttpListener.requirePlain(ctx);
    byte[] body = ctx.req().getInputStream().readNBytes(maxBytes + 1);
    if (body.length > maxBytes) {
      throw new ApiException(ErrorCode.TOO_LARGE, "body (expected: <= " + maxBytes + " bytes)");
    }
    return body;
  }

  private static JsonNode parse(byte[] text, String example) {
    JsonNode json;
    try {
      json = ApiJson.parseStrictly(text);
    } catch (JacksonException noJson) {
      throw bad("body: invalid JSON or a duplicate member (expected: such as " + example + ")");
    }
    if (!json.isObject()) {
      throw bad("body: not a JSON object (expected: such as " + example + ")");
    }
    return json;
  }

  public static JsonBody of(byte[] text, String example, String... members) {
    return withKnown(parse(text, example), members);
  }

  private static JsonBody withKnown(JsonNode json, String... members) {
    List<String> known = List.of(members);
    for (String name : json.propertyNames()) {
      if (!known.contains(name) && !name.equals("schema")) {
        throw bad(shown(name) + ": unknown member (expected: " + String.join(", ", known) + ")");
      }
    }
    return new JsonBody(json);
  }

  /** Returns a text member, if present. */
  public Optional<String> text(String name) {
    return member(name)
        .map(value -> {
          require(value.isString(), name, "a text", value);
          return value.asString();
        });
  }

  /** Returns a whole number, if present. */
  public Optional<Long> number(String name) {
    return member(name)
        .map(value -> {
          boolean whole = value.isIntegralNumber() && value.canConvertToLong();
          require(whole, name, "a whole number", value);
          return value.asLong();
        });
  }

  /** Returns a list of whole numbers; empty if absent. */
  public List<Long> numbers(String name) {
    return member(name)
        .map(value -> {
          boolean whole =
              value.isArray()
                  && value
                      .valueStream()
                      .allMatch(one -> one.isIntegralNumber() && one.canConvertToLong());
          require(whole, name, "a list of whole numbers", value);
          return value.valueStream().map(JsonNode::asLong).toList();
        })
        .orElse(List.of());
  }

  /** Returns a boolean, if present. */
  public Optional<Boolean> flag(String name) {
    return member(name)
        .map(value -> {
          require(value.isBoolean(), name, "true or false", value);
          return value.asBoolean();
        });
  }

  /** Returns a list of texts; empty if absent. A single text counts as a list of one. */
  public List<String> texts(String name) {
    Optional<JsonNode> given = member(name);
    if (given.isEmpty()) {
      return List.of();
    }
    JsonNode value = given.get();
    if (value.isString()) {
      return List.of(value.asString());
    }
    boolean texts = value.isArray() && value.valueStream().allMatch(JsonNode::isString);
    require(texts, name, "a list of texts", value);
    return value.valueStream().map(JsonNode::asString).collect(Collectors.toList());
  }

  /** Returns a list of objects that have only these members; empty if absent. */
  public Stream<JsonBody> objects(String name, String... members) {
    return member(name).stream()
        .flatMap(value -> {
          boolean objects = value.isArray() && value.valueStream().allMatch(JsonNode::isObject);
          require(objects, name, "a list of objects", value);
          return value.valueStream().map(one -> withKnown(one, members));
        });
  }

  /** Returns an object whose members are texts; empty if absent. */
  public Map<String, String> textsByName(String name) {
    Map<String, String> texts = new LinkedHashMap<>();
    member(name)
        .ifPresent(value -> {
          boolean isValid = value.isObject() && value.valueStream().allMatch(JsonNode::isString);
          require(isValid, name, "an object of texts", value);
          value.properties().forEach(it -> texts.put(it.getKey(), it.getValue().asString()));
        });
    return texts;
  }

  /**
   * Returns a required member.
   *
   * @throws ApiException with BAD_PARAMETER and the member's name if it is absent
   */
  public static <T> T required(String name, Optional<T> value) {
    return value.orElseThrow(() -> bad(name + ": missing"));
  }

  private Optional<JsonNode> member(String name) {
    JsonNode value = object.path(name);
    return value.isMissingNode() || value.isNull() ? Optional.empty() : Optional.of(value);
  }

  private static void require(boolean right, String name, String kind, JsonNode value) {
    if (!right) {
      throw bad(name + ": " + shown(value.toString()) + " (expected: " + kind + ")");
    }
  }

  private static String shown(String text) {
    return text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text;
  }

  private static ApiException bad(String detail) {
    return new ApiException(ErrorCode.BAD_PARAMETER, detail);
  }

  /** Whether a member is given. */
  public boolean has(String name) {
    return member(name).isPresent();
  }
}
