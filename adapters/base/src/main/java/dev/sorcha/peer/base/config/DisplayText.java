package dev.sorcha.peer.base.config;

/**
 * Formats a configured text for a message: on one line, with visible characters only, and
 * truncated.
 */
final class DisplayText {

  /** Stands for a secret. */
  static final String HIDDEN = "(hidden)";

  private static final int MAX_CHARACTERS = 120;

  private DisplayText() {}

  /**
   * Returns a plain text unchanged. Adds quotes and escapes if it has blanks at its ends or
   * invisible characters.
   */
  static String text(String text) {
    StringBuilder out = new StringBuilder();
    boolean quoted = text.isEmpty() || !text.strip().equals(text);
    for (int i = 0; i < text.length() && i < MAX_CHARACTERS; i++) {
      char c = text.charAt(i);
      if (isVisible(c)) {
        out.append(c);
      } else {
        quoted = true;
        out.append(escape(c));
      }
    }
    String cut =
        text.length() > MAX_CHARACTERS ? "... (%d characters)".formatted(text.length()) : "";
    return (quoted ? "'" + out + "'" : out) + cut;
  }

  private static boolean isVisible(char c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.SPACE_SEPARATOR -> c == ' ';
      default -> true;
    };
  }

  private static String escape(char c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u%04x".formatted((int) c);
    };
  }
}
