package dev.sorcha.peer.app.input;

import dev.sorcha.peer.core.model.TxId;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses hashes of transactions and IDs of peers as people copy them: complete or their first
 * digits, with surrounding quotes or blanks, in a line of {@code sha256sum}, or as {@code
 * ID@HOST:PORT}. Hashes may also be in Base64.
 */
public final class Digits {

  /**
   * Fewest digits. With six digits, one in 34 tables of 1,000 peers has two with the same
   * beginning.
   */
  public static final int MIN = 6;

  public static final int ALL = 2 * TxId.BYTES;

  private static final Pattern WHOLE =
      Pattern.compile("(?<![0-9A-Za-z])[0-9A-Fa-f]{" + ALL + "}(?![0-9A-Za-z])");
  private static final Pattern BEGINNING =
      Pattern.compile("([0-9A-Fa-f]{" + MIN + "," + ALL + "})(?:\\.\\.\\.|\u2026)?");
  private static final Pattern AROUND =
      Pattern.compile("^[\\s\\p{Z}\\p{Cf}'\"`]+|[\\s\\p{Z}\\p{Cf}'\"`,;]+$");

  /** A hash in Base64url that looks like an option. */
  private static final Pattern LIKE_AN_OPTION = Pattern.compile("-[A-Za-z0-9_-]{42}=?");

  private Digits() {}

  /** Returns the digits of an ID in lower case; empty if there are fewer than six. */
  public static Optional<String> ofPeer(String text) {
    Set<String> whole = new LinkedHashSet<>();
    Matcher found = WHOLE.matcher(text);
    while (found.find()) {
      whole.add(found.group().toLowerCase(Locale.ROOT));
    }
    String bare = AROUND.matcher(text).replaceAll("");
    if (whole.size() == 1 || (!whole.isEmpty() && WHOLE.matcher(bare).lookingAt())) {
      return Optional.of(whole.iterator().next());
    }
    Matcher beginning = BEGINNING.matcher(bare);
    return whole.isEmpty() && beginning.matches()
        ? Optional.of(beginning.group(1).toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  /** Returns the digits of a hash, which may also be in Base64 or Base64url. */
  public static Optional<String> ofHash(String text) {
    return ofPeer(text).or(() -> ofBase64(AROUND.matcher(text).replaceAll("")));
  }

  private static Optional<String> ofBase64(String text) {
    try {
      return Optional.of(TxId.parse(text).hex());
    } catch (IllegalArgumentException notAHash) {
      return Optional.empty();
    }
  }

  /** Returns an argument of a command, with a hash that looks like an option in hex digits. */
  public static String asArgument(String argument) {
    return LIKE_AN_OPTION.matcher(argument).matches()
        ? ofBase64(argument).orElse(argument)
        : argument;
  }
}
