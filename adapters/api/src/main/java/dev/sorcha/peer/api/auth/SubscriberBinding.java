package dev.sorcha.peer.api.auth;

/**
 * Subscribers to which a token is bound, as in {@code subscriber:billing} or {@code
 * subscriber:till-*}.
 *
 * @param pattern a name, or the beginning of names and an asterisk
 */
public record SubscriberBinding(String pattern) {
  static final String PREFIX = "subscriber:";

  public SubscriberBinding {
    if (!TokenFile.APPLICATION.matcher(stemOf(pattern)).matches()) {
      throw new IllegalArgumentException(
          "rights: subscriber (expected: 1 to 64 of a-z, 0-9, '.', '_' and '-', and an optional"
              + " '*')");
    }
  }

  private static String stemOf(String pattern) {
    return pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern;
  }

  boolean matches(String name) {
    return pattern.endsWith("*") ? name.startsWith(stemOf(pattern)) : name.equals(pattern);
  }

  String word() {
    return PREFIX + pattern;
  }
}
