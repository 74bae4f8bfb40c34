package dev.sorcha.peer.sinks;

import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Reads the configuration: YAML or JSON. Texts may contain environment variables as {@code ${NAME}}
 * and {@code ${NAME:-default}}.
 */
final class SettingsFile {

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)(?::-([^}]*))?}");

  /** A space that looks like the ordinary one, where YAML needs that one. */
  private static final Pattern OTHER_SPACE = Pattern.compile("(?:^[ -]*|: *)([\\p{Zs}&&[^ ]])");

  private static final Pattern QUOTE_OR_COMMENT = Pattern.compile("'[^']*'|\"[^\"]*\"|(^| )#.*");

  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
          .build();

  private final Path path;

  /** The line of each key, by its path joined with dots. */
  private final Map<String, Integer> lines = new HashMap<>();

  /** The description of each line's {@link #OTHER_SPACE}. */
  private final NavigableMap<Integer, String> otherSpaces = new TreeMap<>();

  SettingsFile(Path path) {
    this.path = path;
  }

  /**
   * Reads the file. The parser's own messages are left out, because they quote values.
   *
   * @throws ConfigException for {@link #describe}
   */
  Settings read(Map<String, String> environment) throws ConfigException {
    String text;
    try {
      text = Files.readString(path);
    } catch (NoSuchFileException missing) {
      throw new ConfigException("", "no such file (expected: a configuration file)");
    } catch (CharacterCodingException undecodable) {
      throw new ConfigException("", "not UTF-8 text (save it as UTF-8)");
    } catch (IOException unreadable) {
      throw new ConfigException("", "cannot be read: " + unreadable);
    }
    findOtherSpaces(text.lines().toList());
    findKeys(text, environment);
    try (JsonParser parser = new Expanding(YAML.createParser(text), environment)) {
      Settings settings = YAML.readValue(parser, Settings.class);
      if (settings == null) {
        throw new ConfigException("", "empty (expected: keys and values)");
      }
      // Otherwise the sink would write all transactions instead of some messages.
      if (settings.topics() == null && lines.containsKey("topics")) {
        throw new ConfigException("topics", "empty (expected: a list of topics)");
      }
      if (settings.origins() == null && lines.containsKey("origins")) {
        throw new ConfigException("origins", "empty (expected: a list of names or IDs)");
      }
      if (settings.validKeysOnly() == null && lines.containsKey("valid-keys-only")) {
        throw new ConfigException("valid-keys-only", "empty (expected: true or false)");
      }
      return settings;
    } catch (UnrecognizedPropertyException unknown) {
      String known =
          unknown.getKnownPropertyIds().stream()
              .map(Object::toString)
              .sorted()
              .collect(Collectors.joining(", "));
      // Without a space after its colon, a key includes its value.
      String key = keyOf(unknown);
      String shown = key.replaceFirst("(?s)[^\\w.-].*", "");
      lines.put(shown, lines.getOrDefault(key, 1));
      throw new ConfigException(shown, "unknown key (expected: " + known + ")");
    } catch (JacksonException mistake) {
      Class<?> type = mistake instanceof MismatchedInputException it ? it.getTargetType() : null;
      throw new ConfigException(keyOf(mistake), "not valid (expected: " + expected(type) + ")");
    }
  }

  /** Returns a mistake with the line of its key. A missing key has the line of its section. */
  String describe(ConfigException mistake) {
    String key = mistake.key();
    while (!key.isEmpty() && !lines.containsKey(key)) {
      key = key.substring(0, Math.max(0, key.lastIndexOf('.')));
    }
    // Such a space can turn the first line of a section into the section's value.
    Map.Entry<Integer, String> space =
        otherSpaces.ceilingEntry(key.isEmpty() ? 1 : lines.getOrDefault(key, 1));
    if (space != null && (key.isEmpty() || space.getKey() <= lines.getOrDefault(key, 1) + 1)) {
      return path + ":" + space.getKey() + ": " + space.getValue();
    }
    return path
        + (lines.containsKey(key) ? ":" + lines.get(key) : "")
        + ": "
        + mistake.getMessage();
  }

  /** The line is not quoted, because it may have a secret. */
  private void findOtherSpaces(List<String> text) {
    for (int i = 0; i < text.size(); i++) {
      String syntax =
          QUOTE_OR_COMMENT.matcher(text.get(i)).replaceAll(it -> "x".repeat(it.group().length()));
      Matcher space = OTHER_SPACE.matcher(syntax);
      if (space.find()) {
        int character = space.group(1).charAt(0);
        String name = Character.getName(character).toLowerCase(Locale.ROOT);
        otherSpaces.put(
            i + 1,
            "the %s \\u%04x in column %d (expected: an ordinary space)"
                .formatted(name, character, space.end()));
      }
    }
  }

  /** Notes the line of each key, and checks the syntax and the variables. */
  private void findKeys(String text, Map<String, String> environment) throws ConfigException {
    lines.put("", 1);
    String key = "";
    try (JsonParser parser = new Expanding(YAML.createParser(text), environment)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.PROPERTY_NAME) {
          key = keyOf(parser.streamReadContext());
          if (lines.put(key, parser.currentTokenLocation().getLineNr()) != null) {
            throw new ConfigException(key, "appears twice");
          }
        } else if (token == JsonToken.VALUE_STRING) {
          var _ = parser.getString();
        }
      }
    } catch (JacksonException malformed) {
      lines.put("", lineOf(malformed));
      throw new ConfigException("", "not valid YAML (check the indentation, quotes and brackets)");
    } catch (IllegalArgumentException unset) {
      throw new ConfigException(key, String.valueOf(unset.getMessage()));
    }
  }

  /** Jackson's location is that of the last token that could be read. */
  private static int lineOf(JacksonException malformed) {
    if (malformed.getCause() instanceof MarkedYamlEngineException marked
        && marked.getProblemMark().isPresent()) {
      return marked.getProblemMark().get().getLine() + 1;
    }
    return malformed.getLocation() == null ? 1 : Math.max(1, malformed.getLocation().getLineNr());
  }

  private static String keyOf(TokenStreamContext context) {
    String parent = context.getParent().inRoot() ? "" : keyOf(context.getParent()) + ".";
    return parent + (context.inObject() ? context.currentName() : context.getCurrentIndex());
  }

  private static String keyOf(JacksonException mistake) {
    return mistake.getPath().stream()
        .map(step -> Objects.toString(step.getPropertyName(), Integer.toString(step.getIndex())))
        .collect(Collectors.joining("."))
        .replaceFirst("(^|\\.)-?\\d+$", "");
  }

  private static String expected(@Nullable Class<?> type) {
    if (type == null) {
      return "a value of the key's type";
    }
    if (Number.class.isAssignableFrom(type)) {
      return "a whole number";
    }
    if (type == Boolean.class) {
      return "true or false";
    }
    if (type.isRecord() || Map.class.isAssignableFrom(type)) {
      return "keys and values";
    }
    return type == URI.class ? "a URL, with special characters percent-encoded" : "a text";
  }

  /** Inserts environment variables into texts. */
  private static final class Expanding extends JsonParserDelegate {

    private final Map<String, String> environment;

    Expanding(JsonParser parser, Map<String, String> environment) {
      super(parser);
      this.environment = environment;
    }

    @Override
    public @Nullable String getString() {
      return expanded(super.getString());
    }

    @Override
    public @Nullable String getValueAsString() {
      return expanded(super.getValueAsString());
    }

    @Override
    public @Nullable String nextStringValue() {
      return nextToken() == JsonToken.VALUE_STRING ? getString() : null;
    }

    private @Nullable String expanded(@Nullable String text) {
      return text == null
          ? null
          : VARIABLE
              .matcher(text)
              .replaceAll(found -> Matcher.quoteReplacement(value(found.group(1), found.group(2))));
    }

    private String value(String name, @Nullable String otherwise) {
      String value = environment.get(name);
      if (value != null && !value.isEmpty()) {
        return value;
      }
      if (otherwise == null && value == null) {
        throw new IllegalArgumentException(
            "${%s} is not set (expected: an environment variable, or ${%s:-default})"
                .formatted(name, name));
      }
      return otherwise == null ? "" : otherwise;
    }
  }
}
