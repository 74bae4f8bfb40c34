package dev.sorcha.peer.base.config;

import dev.sorcha.peer.base.files.SyntaxError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/**
 * Syntax tree of a configuration file with the line of each value: JSON with comments and trailing
 * commas, or YAML.
 *
 * <p>Jackson's own tree has no line numbers and drops duplicate keys, which messages need.
 */
sealed interface ConfigTree {

  /** Returns the first line, counted from 1. */
  int line();

  /** Named values in the order of the file, including duplicates. */
  record Section(int line, List<Entry> entries) implements ConfigTree {}

  /** A list. */
  record Items(int line, List<ConfigTree> items) implements ConfigTree {}

  /** A text, number or boolean as written. */
  record Scalar(int line, String text) implements ConfigTree {}

  /** {@code null}, which counts as an absent key. */
  record Nothing(int line) implements ConfigTree {}

  /** A name with its value. */
  record Entry(int line, String name, ConfigTree value) {}

  /**
   * Parses a file.
   *
   * @param file name of the file, for messages
   * @throws ConfigException with the line of the error if the syntax is invalid
   */
  static Section parse(String file, String text) throws ConfigException {
    try (JsonParser parser = factory(file, text).createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == null || parser.currentToken() == JsonToken.VALUE_NULL) {
        return new Section(1, List.of());
      }
      ConfigTree root = value(new Source(file, text), parser);
      if (parser.nextToken() != null) {
        throw new ConfigException(
            "%s:%d: text after the end of the document (expected: one document)"
                .formatted(file, line(parser)));
      }
      if (root instanceof Section section) {
        return section;
      }
      throw new ConfigException(
          "%s:%d: no keys (expected: names and values)".formatted(file, root.line()));
    } catch (JacksonException malformed) {
      Optional<String> typing = isJson(file, text) ? Optional.empty() : TypingMistake.find(text);
      if (typing.isPresent()) {
        throw new ConfigException(file + ":" + typing.get());
      }
      int line = malformed.getLocation() == null ? 1 : malformed.getLocation().getLineNr();
      String reason = reason(SyntaxError.reasonOf(malformed));
      throw new ConfigException("%s:%d: %s".formatted(file, Math.max(1, line), reason));
    }
  }

  /** Shortens a parser's message, which repeats the position and an excerpt of the text. */
  private static String reason(String message) {
    return message
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith(" "))
        .collect(Collectors.joining(", "));
  }

  private static boolean isJson(String file, String text) {
    String start = text.stripLeading();
    return file.endsWith(".json")
        || (!file.endsWith(".yaml")
            && !file.endsWith(".yml")
            && (start.startsWith("{") || start.startsWith("/")));
  }

  private static TokenStreamFactory factory(String file, String text) {
    return isJson(file, text)
        ? JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build()
        : new YAMLFactory();
  }

  /** The file being parsed. */
  final class Source {
    private final String file;

    /** Text in code points, the unit of the YAML parser's positions. */
    private final int[] codePoints;

    private Source(String file, String text) {
      this.file = file;
      this.codePoints = text.codePoints().toArray();
    }

    /** Recognises all four spellings of null in YAML; Jackson knows one. Quoted ones are texts. */
    boolean isNull(JsonParser parser) {
      if (parser.currentToken() == JsonToken.VALUE_NULL) {
        return true;
      }
      if (!(parser instanceof YAMLParser) || parser.currentToken() != JsonToken.VALUE_STRING) {
        return false;
      }
      String word = parser.getString();
      int start = (int) parser.currentTokenLocation().getCharOffset();
      return (word.equals("~") || word.equals("Null") || word.equals("NULL"))
          && codePoints[start] == word.charAt(0);
    }
  }

  /** Reads the value at the parser's current token. The parser limits the depth. */
  private static ConfigTree value(Source source, JsonParser parser) throws ConfigException {
    int line = line(parser);
    // Aliases are refused: they could expand a small file to a huge tree.
    if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
      throw new ConfigException(
          "%s:%d: an alias (expected: the value itself)".formatted(source.file, line));
    }
    if (parser.currentToken() == JsonToken.START_OBJECT) {
      List<Entry> entries = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        int nameLine = line(parser);
        String name = parser.currentName();
        parser.nextToken();
        entries.add(new Entry(nameLine, name, value(source, parser)));
      }
      return new Section(line, entries);
    }
    if (parser.currentToken() == JsonToken.START_ARRAY) {
      List<ConfigTree> items = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        items.add(value(source, parser));
      }
      return new Items(line, items);
    }
    return source.isNull(parser) ? new Nothing(line) : new Scalar(line, parser.getString());
  }

  private static int line(JsonParser parser) {
    return parser.currentTokenLocation().getLineNr();
  }
}
