package dev.sorcha.peer.node.released;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.node.api.http.ApiNames;
import dev.sorcha.peer.node.cli.CliNames;
import dev.sorcha.peer.node.cli.terminal.ExitCode;
import dev.sorcha.peer.node.config.ConfigNames;
import dev.sorcha.peer.node.metrics.MetricReference;
import dev.sorcha.peer.node.peerport.rest.PeerRestPaths;
import dev.sorcha.peer.support.Checkout;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Lists the names on which programs depend, one per line, as far as no running node is needed. */
final class OfferedNames {

  private static final Pattern LOG_CALL =
      Pattern.compile(
          "(\\b(line|debug|info|warn|error)\\([A-Z]+,|\\.log\\((?!\\)\\)))[^\"]*\"[a-z-]+\"(\\s*:"
              + " \"[a-z-]+\")?");
  private static final Pattern EVENT_NAME = Pattern.compile("\"([a-z-]+)\"");

  private final SortedSet<String> lines = new TreeSet<>();
  private final JsonNode openApi = JsonMapper.shared().readTree(ApiNames.openApi());

  private OfferedNames() {}

  static SortedSet<String> all() throws Exception {
    OfferedNames names = new OfferedNames();
    names.addCommands(CliNames.commands());
    names.addCommands(CliNames.simulatorCommands());
    names.addExitCodes();
    names.addRoutes();
    Protos.files().forEach(names::addProto);
    names.addMetrics();
    ConfigNames.keys().forEach(key -> names.add("key", key));
    names.addEvents();
    List.of(FindingCode.values()).forEach(code -> names.add("finding", code.word()));
    return names.lines;
  }

  private void add(String... words) {
    lines.add(String.join(" ", words));
  }

  private void addCommands(Map<String, CommandSpec> commands) {
    for (Map.Entry<String, CommandSpec> command : commands.entrySet()) {
      String name = "command " + command.getKey();
      add(name);
      for (OptionSpec option : command.getValue().options()) {
        for (String flag : option.names()) {
          add(name, flag);
        }
        if (option.type().isEnum()) {
          for (Object value : option.type().getEnumConstants()) {
            add(name, option.longestName(), value.toString().toLowerCase(Locale.ROOT));
          }
        }
      }
    }
  }

  private void addExitCodes() throws IllegalAccessException {
    for (Field code : ExitCode.class.getFields()) {
      add("exit-code", String.valueOf(code.get(null)), code.getName());
    }
  }

  private void addRoutes() throws Exception {
    ApiNames.routes().forEach(route -> add("route", route));
    ApiNames.errors().forEach(error -> add("error", error));
    PeerRestPaths.all().forEach(path -> add("peer-route", path));
    for (var path : openApi.path("paths").properties()) {
      for (var method : path.getValue().properties()) {
        String route = "route " + method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        JsonNode operation = method.getValue();
        add(route, "operation", operation.path("operationId").asString());
        for (JsonNode parameter : operation.path("parameters")) {
          add(route, "parameter", resolved(parameter).path("name").asString());
        }
        addContent(route + " request", operation.path("requestBody"));
        for (var response : operation.path("responses").properties()) {
          if (response.getKey().startsWith("2")) {
            addContent(route + " " + response.getKey(), response.getValue());
          }
        }
      }
    }
    openApi.at("/components/schemas").propertyNames().forEach(name -> add("openapi-schema", name));
    addContent("problem", openApi.at("/components/responses/Problem"));
  }

  private void addContent(String prefix, JsonNode body) {
    for (var content : body.path("content").properties()) {
      add(prefix, content.getKey());
      JsonNode schema = content.getValue().path("schema");
      addMembers(prefix, "", schema);
      addSchemaNames(prefix + " line", schema.path("x-line"));
      for (var event : schema.path("x-events").properties()) {
        addSchemaNames(prefix + " event " + event.getKey(), event.getValue());
      }
    }
  }

  /** Adds the schemas that the items of a stream can have. */
  private void addSchemaNames(String place, JsonNode schema) {
    addSchemaName(place, schema);
    resolved(schema).path("oneOf").forEach(choice -> addSchemaNames(place, choice));
    resolved(schema).path("allOf").forEach(part -> addSchemaNames(place, part));
  }

  private void addSchemaName(String place, JsonNode reference) {
    if (reference.has("$ref")) {
      add(place, "schema", reference.path("$ref").asString().replaceFirst(".*/", ""));
    }
  }

  /**
   * Adds the path and type of each member, in the notation of jq. Generated clients name their
   * types after the schemas, so each place must keep its schema, or get one that extends it.
   */
  private void addMembers(String prefix, String path, JsonNode reference) {
    JsonNode schema = resolved(reference);
    addSchemaName(prefix + " " + (path.isEmpty() ? "." : path), reference);
    schema.path("oneOf").forEach(choice -> addMembers(prefix, path, choice));
    schema.path("allOf").forEach(part -> addMembers(prefix, path, part));
    JsonNode type = schema.path("type");
    String name = (type.isArray() ? type.path(0) : type).asString("");
    if (!path.isEmpty() && !name.isEmpty() && !name.equals("null")) {
      add(prefix, path, name);
    }
    if (schema.has("items")) {
      addMembers(prefix, path + "[]", schema.path("items"));
    }
    if (schema.path("additionalProperties").isObject()) {
      addMembers(prefix, path + ".*", schema.path("additionalProperties"));
    }
    for (var member : schema.path("properties").properties()) {
      addMembers(prefix, path + "." + member.getKey(), member.getValue());
    }
  }

  private JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? openApi.at(node.path("$ref").asString().substring(1)) : node;
  }

  private void addProto(FileDescriptor file) {
    for (ServiceDescriptor service : file.getServices()) {
      for (MethodDescriptor method : service.getMethods()) {
        add(
            "grpc-method",
            method.getFullName(),
            (method.isClientStreaming() ? "stream " : "") + method.getInputType().getName(),
            (method.isServerStreaming() ? "stream " : "") + method.getOutputType().getName());
      }
    }
    file.getMessageTypes().forEach(this::addMessage);
    file.getEnumTypes().forEach(this::addEnum);
  }

  private void addMessage(Descriptor message) {
    for (FieldDescriptor field : message.getFields()) {
      String type =
          switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
          };
      add(
          "grpc-field",
          field.getFullName(),
          String.valueOf(field.getNumber()),
          (field.isRepeated() ? "repeated " : "") + type);
    }
    message.getNestedTypes().forEach(this::addMessage);
    message.getEnumTypes().forEach(this::addEnum);
  }

  private void addEnum(EnumDescriptor type) {
    type.getValues()
        .forEach(
            value -> add("grpc-value", value.getFullName(), String.valueOf(value.getNumber())));
  }

  /** Events have no registry, so their names are read from the calls that log them. */
  private void addEvents() throws IOException {
    for (Path file : Checkout.programSources()) {
      Matcher call = LOG_CALL.matcher(Files.readString(file));
      while (call.find()) {
        EVENT_NAME.matcher(call.group()).results().forEach(name -> add("event", name.group(1)));
      }
    }
  }

  private void addMetrics() {
    for (MetricReference.Row metric : MetricReference.rows()) {
      add("metric", metric.name(), metric.type());
      metric
          .labels()
          .forEach((label, values) -> {
            add("metric", metric.name(), "label", label);
            values.forEach(value -> add("metric", metric.name(), "label", label + "=" + value));
          });
    }
  }
}
