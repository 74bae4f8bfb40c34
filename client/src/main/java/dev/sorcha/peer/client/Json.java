package dev.sorcha.peer.client;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON documents of a node (RFC 8259). A library would be the only dependency of this
 * one. Objects become maps, lists lists, and numbers doubles or longs.
 */
final class Json {

  /** Nesting of the node's documents is below ten. */
  private static final int MAX_DEPTH = 64;

  /** A long holds every number of this many digits. */
  private static final int MAX_LONG_DIGITS = 18;

  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  /**
   * Parses a document.
   *
   * @throws IllegalArgumentException if it is none
   */
  static @Nullable Object parse(String text) {
    Json json = new Json(text);
    Object value = json.value(0);
    json.skipSpace();
    if (json.at < text.length()) {
      throw json.unexpected();
    }
    return value;
  }

  /** Parses an object; empty if the text is anything else. */
  static Map<?, ?> object(String text) {
    try {
      return parse(text) instanceof Map<?, ?> map ? map : Map.of();
    } catch (IllegalArgumentException other) {
      return Map.of();
    }
  }

  /** Returns a value as an object; empty if it is anything else. */
  static Map<?, ?> members(@Nullable Object value) {
    return value instanceof Map<?, ?> map ? map : Map.of();
  }

  static List<?> list(Map<?, ?> object, String name) {
    return object.get(name) instanceof List<?> list ? list : List.of();
  }

  static boolean flag(Map<?, ?> object, String name) {
    return Boolean.TRUE.equals(object.get(name));
  }

  /** Returns a text as a JSON string. */
  static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next < ' ' || next == '"' || next == '\\') {
        quoted.append("\\u").append(HexFormat.of().toHexDigits(next));
      } else {
        quoted.append(next);
      }
    }
    return quoted.append('"').toString();
  }

  static String text(Map<?, ?> object, String name, String otherwise) {
    return object.get(name) instanceof String text ? text : otherwise;
  }

  static long number(Map<?, ?> object, String name, long otherwise) {
    return object.get(name) instanceof Long number ? number : otherwise;
  }

  private @Nullable Object value(int depth) {
    if (depth > MAX_DEPTH) {
      throw unexpected();
    }
    skipSpace();
    return switch (peek()) {
      case '{' -> objectMembers(depth);
      case '[' -> elements(depth);
      case '"' -> string();
      case 't' -> word("true", true);
      case 'f' -> word("false", false);
      case 'n' -> word("null", null);
      default -> number();
    };
  }

  private Map<String, @Nullable Object> objectMembers(int depth) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    at++;
    skipSpace();
    if (isNext('}')) {
      return members;
    }
    do {
      skipSpace();
      String name = string();
      skipSpace();
      expect(':');
      members.put(name, value(depth + 1));
      skipSpace();
    } while (isNext(','));
    expect('}');
    return members;
  }

  private List<@Nullable Object> elements(int depth) {
    List<@Nullable Object> elements = new ArrayList<>();
    at++;
    skipSpace();
    if (isNext(']')) {
      return elements;
    }
    do {
      elements.add(value(depth + 1));
      skipSpace();
    } while (isNext(','));
    expect(']');
    return elements;
  }

  private String string() {
    expect('"');
    int start = at;
    while (peek() != '"' && peek() != '\\') {
      at++;
    }
    if (isNext('"')) {
      return text.substring(start, at - 1);
    }
    StringBuilder string = new StringBuilder().append(text, start, at);
    while (true) {
      char next = take();
      if (next == '"') {
        return string.toString();
      }
      string.append(next == '\\' ? escaped() : next);
    }
  }

  private char escaped() {
    char kind = take();
    return switch (kind) {
      case 'b' -> '\b';
      case 'f' -> '\f';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'u' -> unicode();
      default -> kind;
    };
  }

  private char unicode() {
    at += 4;
    if (at > text.length()) {
      throw unexpected();
    }
    return (char) Integer.parseInt(text.substring(at - 4, at), 16);
  }

  private Object number() {
    int start = at;
    int firstDigit = isNext('-') ? at : start;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      at++;
    }
    int endOfDigits = at;
    while (at < text.length() && "+-.0123456789eE".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    if (endOfDigits == firstDigit) {
      throw unexpected();
    }
    return at == endOfDigits && at - firstDigit <= MAX_LONG_DIGITS
        ? (Object) Long.parseLong(text, start, at, 10)
        : (Object) Double.valueOf(text.substring(start, at));
  }

  private @Nullable Object word(String word, @Nullable Object value) {
    if (!text.startsWith(word, at)) {
      throw unexpected();
    }
    at += word.length();
    return value;
  }

  private void skipSpace() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private char peek() {
    if (at >= text.length()) {
      throw unexpected();
    }
    return text.charAt(at);
  }

  private char take() {
    char next = peek();
    at++;
    return next;
  }

  private boolean isNext(char expected) {
    boolean is = at < text.length() && text.charAt(at) == expected;
    at += is ? 1 : 0;
    return is;
  }

  private void expect(char expected) {
    if (!isNext(expected)) {
      throw unexpected();
    }
  }

  private IllegalArgumentException unexpected() {
    return new IllegalArgumentException("no JSON at character " + at);
  }
}
