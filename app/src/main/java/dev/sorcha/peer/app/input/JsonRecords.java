package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.TableInput.Names;
import dev.sorcha.peer.app.input.TableInput.Refused;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Reads a list of records, or an object of records whose names can serve as the keys. */
final class JsonRecords {

  private JsonRecords() {}

  static TableInput read(JsonParser in, Names names) throws Refused {
    TableRows table = new TableRows();
    if (in.currentToken() == JsonToken.START_OBJECT) {
      while (in.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = in.currentName();
        in.nextToken();
        add(in, names, names.key().isEmpty() ? name : null, table);
      }
    } else if (in.currentToken() == JsonToken.START_ARRAY) {
      if (names.key().isEmpty()) {
        throw new Refused("a list of records needs --key-column with --value-column");
      }
      while (in.nextToken() != JsonToken.END_ARRAY) {
        add(in, names, null, table);
      }
    } else {
      throw notARecord(in);
    }
    return table.input();
  }

  /**
   * @param givenKey null if a member has the key
   */
  private static void add(JsonParser in, Names names, @Nullable String givenKey, TableRows table)
      throws Refused {
    if (in.currentToken() != JsonToken.START_OBJECT) {
      throw notARecord(in);
    }
    int line = JsonTable.line(in);
    String key = givenKey;
    byte[] value = null;
    while (in.nextToken() == JsonToken.PROPERTY_NAME) {
      String member = in.currentName();
      JsonToken token = in.nextToken();
      if (names.key().filter(member::equals).isPresent()) {
        require(key == null, line, "the record has %s twice", member);
        require(
            token == JsonToken.VALUE_STRING || token.isNumeric(),
            line,
            "%s is neither a string nor a number",
            member);
        key = in.getString();
      } else if (member.equals(names.value())) {
        require(value == null, line, "the record has %s twice", member);
        value = JsonTable.value(in, member);
      } else {
        in.skipChildren();
      }
    }
    if (key == null || value == null) {
      String missing = key == null ? names.key().orElseThrow() : names.value();
      throw new Refused(line, "the record has no member " + TableRows.quoted(missing));
    }
    table.add(line, key, value);
  }

  private static void require(boolean holds, int line, String fault, String member) throws Refused {
    if (!holds) {
      throw new Refused(line, fault.replace("%s", TableRows.quoted(member)));
    }
  }

  private static Refused notARecord(JsonParser in) {
    return new Refused(
        JsonTable.line(in),
        "not a record (expected: a list or an object that has only records, such as [{\"sku\":"
            + " \"tea\", \"price\": 2.70}])");
  }
}
