package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.TableInput.Refused;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads an object of keys and values. It may be the member {@code values} of a node's listing or of
 * a request to the API. A tool may have sorted the members, so only the end shows which it is.
 */
final class JsonObjectTable {

  private static final String LISTING = "values/v1";
  private static final String VALUES = "values";

  private final JsonParser in;
  private final TableRows outer = new TableRows();
  private final Map<String, Long> numbers = new HashMap<>();
  private @Nullable TableRows inner;
  private int innerLine;

  /** The first outer member that is not a value. A listing has such members. */
  private @Nullable Refused misfit;

  private JsonObjectTable(JsonParser in) {
    this.in = in;
  }

  static TableInput read(JsonParser in) throws Refused {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      throw new Refused(
          JsonTable.line(in),
          "not a JSON object (expected: such as {\"tea\": \"270\"}); " + JsonTable.NAME_MEMBERS);
    }
    JsonObjectTable table = new JsonObjectTable(in);
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      table.readMember();
    }
    return table.result();
  }

  private void readMember() throws Refused {
    String name = in.currentName();
    int line = JsonTable.line(in);
    JsonToken token = in.nextToken();
    if (name.equals(VALUES) && token == JsonToken.START_OBJECT && inner == null) {
      innerLine = line;
      inner = readValues();
      return;
    }
    if (token == JsonToken.VALUE_NUMBER_INT
        && (name.equals("version") || name.equals("keys"))
        && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
      numbers.put(name, in.getLongValue());
    }
    byte[] value;
    try {
      value = JsonTable.value(in, name);
    } catch (Refused notAValue) {
      misfit = misfit == null ? notAValue : misfit;
      while (in.streamReadContext().getNestingDepth() > 1) {
        in.nextToken();
      }
      return;
    }
    outer.add(line, name, value);
  }

  private TableRows readValues() throws Refused {
    TableRows rows = new TableRows();
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String key = in.currentName();
      int line = JsonTable.line(in);
      in.nextToken();
      rows.add(line, key, JsonTable.value(in, key));
    }
    return rows;
  }

  private TableInput result() throws Refused {
    if (inner != null && textOf(outer, "schema").equals(LISTING)) {
      return inner.input(version(), defect(inner.values().size()));
    }
    if (misfit != null) {
      throw misfit;
    }
    if (inner == null) {
      return outer.input();
    }
    Optional<byte[]> binary =
        inner.values().keySet().equals(Set.of("data"))
            ? JsonTable.base64(textOf(inner, "data"))
            : Optional.empty();
    if (binary.isPresent()) {
      outer.add(innerLine, VALUES, binary.get());
      return outer.input();
    }
    if (Set.of("version").containsAll(outer.values().keySet())) {
      return inner.input(version(), Optional.empty());
    }
    throw new Refused(
        innerLine,
        "'values' is an object, but has other keys beside it (expected: only 'version')");
  }

  private OptionalLong version() throws Refused {
    Long version = numbers.get("version");
    if (version == null && outer.values().containsKey("version")) {
      throw new Refused("version (expected: a whole number)");
    }
    return version == null ? OptionalLong.empty() : OptionalLong.of(version);
  }

  private Optional<String> defect(int listed) {
    if (!textOf(outer, "complete").equals("true")) {
      return Optional.of("it lists an incomplete table");
    }
    long keys = numbers.getOrDefault("keys", 0L);
    return listed < keys
        ? Optional.of("it has only %d of its table's %d keys".formatted(listed, keys))
        : Optional.empty();
  }

  private static String textOf(TableRows rows, String key) {
    return new String(rows.values().getOrDefault(key, new byte[0]), StandardCharsets.UTF_8);
  }
}
