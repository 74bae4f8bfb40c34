package dev.sorcha.peer.base.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON Schema of a configuration file, made from {@link Keys}. Editors complete names, show
 * descriptions and mark mistakes with it.
 */
public final class ConfigSchema {

  /** Descriptions of the keys, from the reference. */
  static final String DESCRIPTIONS = "descriptions.properties";

  /** A text with a variable, whose value no editor knows. */
  private static final String VARIABLE = "\\$\\{";

  private static final JsonMapper MAPPER = new JsonMapper();

  private final Properties descriptions = descriptions();
  private final ObjectNode definitions = MAPPER.createObjectNode();

  private ConfigSchema() {}

  /** Returns the schema, of draft 7, which all editors know. */
  public static String text() {
    return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(new ConfigSchema().schema());
  }

  private static Properties descriptions() {
    Properties all = new Properties();
    try (InputStream in =
        Objects.requireNonNull(ConfigSchema.class.getResourceAsStream(DESCRIPTIONS))) {
      all.load(new InputStreamReader(in, StandardCharsets.UTF_8));
      return all;
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
  }

  private ObjectNode schema() {
    ObjectNode node = section(Keys.ROOT);
    Keys.SECTIONS.forEach(name -> {
      definitions.set(name, section(name));
      refer(node, name, "#/definitions/" + name);
    });
    Stream.concat(Keys.FOREIGN.stream(), Keys.UNUSED.stream())
        .forEach(name -> node.withObjectProperty("properties").putObject(name));
    definitions.set("node", node);

    ObjectNode schema = MAPPER.createObjectNode();
    schema.put("$schema", "http://json-schema.org/draft-07/schema#");
    schema.put("title", "Configuration of a Sorcha Peer node");
    // Beside the wrapper, all names belong to other programs.
    ArrayNode wrapped = schema.putObject("if").putArray("anyOf");
    ObjectNode inner = schema.putObject("then");
    spellings(Keys.WRAPPER)
        .forEach(name -> {
          wrapped.addObject().putArray("required").add(name);
          inner.withObjectProperty("properties").putObject(name).put("$ref", "#/definitions/node");
        });
    schema.putObject("else").put("$ref", "#/definitions/node");
    schema.set("definitions", definitions);
    return schema;
  }

  private ObjectNode section(String section) {
    ObjectNode object = MAPPER.createObjectNode();
    object.putArray("type").add("object").add("null");
    object.put("additionalProperties", false);
    object.putObject("properties");
    object.putObject("patternProperties");
    for (Key<?> key : Keys.in(section)) {
      definitions.set(key.path(), value(key));
      refer(object, key.name(), "#/definitions/" + key.path());
    }
    return object;
  }

  /** Adds a name: one spelling for completion, and a pattern for the others. */
  private static void refer(ObjectNode object, String name, String definition) {
    String usual = spellings(name).getFirst();
    object.withObjectProperty("properties").putObject(usual).put("$ref", definition);
    object
        .withObjectProperty("patternProperties")
        .putObject("^(?!" + usual + "$)" + pattern(name) + "$")
        .put("$ref", definition);
  }

  private ObjectNode value(Key<?> key) {
    ObjectNode one = form(key.type().form());
    ObjectNode value = one;
    if (key.list()) {
      value = MAPPER.createObjectNode();
      value.putArray("type").add("array").add("null");
      value.set("items", one);
    }
    value.put(
        "description",
        "%s (%s)".formatted(descriptions.getProperty(key.path(), ""), key.type().expected()));
    if (key.list()) {
      key.fallbacks().forEach(value.putArray("default")::add);
    } else if (!key.fallback().isEmpty()) {
      value.set("default", typed(key));
    }
    return value;
  }

  private static JsonNode typed(Key<?> key) {
    return switch (key.type().form()) {
      case ValueForm.Whole whole -> MAPPER.valueToTree(Integer.valueOf(key.fallback()));
      case ValueForm.Flag flag -> MAPPER.valueToTree(Boolean.valueOf(key.fallback()));
      case ValueForm.Text text -> MAPPER.valueToTree(key.fallback());
      case ValueForm.Quantity quantity -> MAPPER.valueToTree(key.fallback());
      case ValueForm.Word word -> MAPPER.valueToTree(key.fallback());
    };
  }

  private static ObjectNode form(ValueForm form) {
    ObjectNode value = MAPPER.createObjectNode();
    switch (form) {
      case ValueForm.Text text -> types(value, "string", "number");
      case ValueForm.Quantity quantity -> types(value, "string", "number");
      case ValueForm.Whole(int min, int max) -> {
        types(value, "integer", "string");
        value.put("minimum", min).put("maximum", max);
        value.put("pattern", "^ *[0-9]+ *$|" + VARIABLE);
      }
      case ValueForm.Flag flag -> {
        types(value, "boolean", "string");
        value.put("pattern", "^ *([Tt]rue|TRUE|[Ff]alse|FALSE) *$|" + VARIABLE);
      }
      case ValueForm.Word(List<String> words) -> {
        ArrayNode either = value.putArray("anyOf");
        words.forEach(either.addObject().putArray("enum")::add);
        ObjectNode other = either.addObject();
        types(other, "string");
        other.put(
            "pattern",
            words.stream()
                .map(ConfigSchema::pattern)
                .collect(Collectors.joining("|", "^ *(", ") *$|" + VARIABLE)));
      }
    }
    return value;
  }

  private static void types(ObjectNode value, String... types) {
    ArrayNode all = value.putArray("type");
    Arrays.stream(types).forEach(all::add);
    all.add("null");
  }

  private static List<String> words(String name) {
    return List.of(name.split("(?<=[a-z0-9])(?=[A-Z])"));
  }

  /** Returns the four spellings, that of {@code peer.yaml} first. */
  private static List<String> spellings(String name) {
    List<String> lower = words(name).stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
    return List.of(
        String.join("-", lower),
        name,
        lower.getFirst() + name.substring(lower.getFirst().length()),
        String.join("_", lower));
  }

  /** Returns a pattern for all spellings. */
  private static String pattern(String name) {
    return words(name).stream()
        .map(word -> {
          String lower = word.toLowerCase(Locale.ROOT);
          return Stream.of(
                  lower, lower.substring(0, 1).toUpperCase(Locale.ROOT) + lower.substring(1), word)
              .distinct()
              .collect(Collectors.joining("|", "(", ")"));
        })
        .collect(Collectors.joining("[-_]?"));
  }
}
