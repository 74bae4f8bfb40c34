package dev.sorcha.peer.node.compatibility;

import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the OpenAPI document. A request must go on accepting what it accepted, and a response must
 * go on having what it had, so the same keyword is an offer in one and a demand in the other.
 */
final class OpenApiNames {

  private final Surface surface;
  private final JsonNode document;

  OpenApiNames(Surface surface, Sources sources) {
    this.surface = surface;
    this.document = JsonMapper.shared().readTree(sources.text(Sources.OPEN_API));
  }

  void read() {
    for (var path : document.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        operation(surface.offer(Name.of("route", route)), method.getValue());
      }
    }
    // Generated clients name their types after the schemas.
    for (String schema : document.at("/components/schemas").propertyNames()) {
      surface.offer(Name.of("schema", schema));
    }
    Name problem = surface.offer(Name.of("response", "Problem"));
    content(problem, document.at("/components/responses/Problem"), false);
  }

  private void operation(Name route, JsonNode operation) {
    surface.offer(route.member("operation", operation.path("operationId").asString()));
    for (JsonNode parameter : operation.path("parameters")) {
      String kind = parameter.path("in").asString() + " parameter";
      Name name = surface.offer(route.member(kind, parameter.path("name").asString()));
      demandIfRequired(name, parameter);
      schema(name, parameter.path("schema"), true);
    }
    if (operation.has("requestBody")) {
      Name body = surface.offer(route.trait("request"));
      demandIfRequired(body, operation.get("requestBody"));
      content(body, operation.get("requestBody"), true);
    }
    for (var response : operation.path("responses").properties()) {
      Name name = surface.offer(route.trait("response " + response.getKey()));
      content(name, response.getValue(), false);
    }
  }

  private void demandIfRequired(Name name, JsonNode description) {
    if (description.path("required").asBoolean(false)) {
      surface.demand(name.trait(Surface.REQUIRED));
    }
  }

  private void content(Name body, JsonNode description, boolean isRequest) {
    for (var content : description.path("content").properties()) {
      surface.offer(body.trait(content.getKey()));
      schema(body, content.getValue().path("schema"), isRequest);
    }
  }

  private void schema(Name name, JsonNode schema, boolean isRequest) {
    if (schema.has("$ref")) {
      schema(name, document.at(schema.get("$ref").asString().substring(1)), isRequest);
    }
    for (String keyword : List.of("oneOf", "allOf")) {
      schema.path(keyword).forEach(part -> schema(name, part, isRequest));
    }
    for (String keyword : List.of("items", "additionalProperties", "x-line")) {
      if (schema.has(keyword)) {
        schema(surface.offer(name.trait("each item")), schema.get(keyword), isRequest);
      }
    }
    for (String keyword : List.of("properties", "x-events")) {
      String kind = keyword.equals("properties") ? "member" : "event";
      for (var member : schema.path(keyword).properties()) {
        schema(surface.offer(name.member(kind, member.getKey())), member.getValue(), isRequest);
      }
    }
    for (String keyword : List.of("enum", "x-extensible-enum")) {
      schema.path(keyword).forEach(value -> surface.offer(name.member("value", value.asString())));
    }
    if (isRequest) {
      accepted(name, schema);
    } else {
      returned(name, schema);
    }
  }

  private void accepted(Name name, JsonNode schema) {
    types(schema).forEach(type -> surface.offer(name.trait("type " + type)));
    for (JsonNode member : schema.path("required")) {
      surface.demand(name.member("member", member.asString()).trait(Surface.REQUIRED));
    }
    for (String keyword : schema.propertyNames()) {
      if (keyword.matches("(min|max)(imum|Length|Items)")) {
        int sign = keyword.startsWith("min") ? 1 : -1;
        surface.demand(name.trait("stricter " + keyword), sign * schema.get(keyword).asDouble());
      } else if (keyword.matches("enum|pattern")) {
        surface.demand(name.trait("restricted by " + keyword));
      }
    }
  }

  private void returned(Name name, JsonNode schema) {
    types(schema).forEach(type -> surface.demand(name.trait("type " + type)));
    for (JsonNode member : schema.path("required")) {
      surface.offer(name.member("member", member.asString()).trait("always present"));
    }
  }

  private static List<String> types(JsonNode schema) {
    JsonNode type = schema.path("type");
    return type.isString()
        ? List.of(type.asString())
        : type.valueStream().map(JsonNode::asString).toList();
  }
}
