package dev.sorcha.peer.api.auth;

import dev.sorcha.peer.base.files.EncodedText;
import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A file of API tokens. Each line has a name, rights and a token, as in {@code billing read,submit
 * 4vB…}. Blank lines and text after {@code #} are ignored.
 */
public final class TokenFile {

  /** The file in the data folder that the commands change. */
  public static final String NAME = "api.tokens";

  /** Most tokens of a file: one for each application, and some to replace them. A guess. */
  public static final int MAX = 256;

  /** Valid names, as of subscribers. */
  public static final Pattern APPLICATION = Pattern.compile("[a-z0-9._-]{1,64}");

  private static final String LINE = "NAME RIGHTS TOKEN";
  private static final int MAX_BYTES = 1 << 20;
  private static final int RANDOM_BYTES = 32;

  /** Long enough for 128 random bits in hex; the characters are those of Base64 and Base64url. */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/=-]{32,512}");

  private TokenFile() {}

  /** Returns a random token of 43 characters. */
  public static String newToken() {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /**
   * Reads the tokens. A missing file has none, so deleting it revokes them.
   *
   * @throws IOException with file and line of a mistake, never with a token
   */
  public static List<Grant> read(Path file) throws IOException {
    List<String> mistakes = new ArrayList<>();
    List<Grant> grants = read(file, mistakes::add);
    if (!mistakes.isEmpty()) {
      throw new IOException(mistakes.getFirst());
    }
    return grants;
  }

  /** Reads the tokens of the valid lines, and reports each other line. */
  static List<Grant> read(Path file, Consumer<String> mistakes) throws IOException {
    List<Grant> grants = new ArrayList<>();
    int number = 0;
    for (String line : lines(file)) {
      number++;
      String text = line.replaceFirst("#.*", "").strip();
      if (!text.isEmpty()) {
        try {
          grants.add(parse(text, grants));
        } catch (IllegalArgumentException wrong) {
          mistakes.accept(file + ", line " + number + ": " + wrong.getMessage());
        }
      }
    }
    return grants;
  }

  private static List<String> lines(Path file) throws IOException {
    if (Files.notExists(file)) {
      return List.of();
    }
    if (Files.size(file) > MAX_BYTES) {
      throw new IOException(file + ": " + Files.size(file) + " bytes (expected: <= 1 MiB)");
    }
    // Concatenated files have further marks.
    String text = EncodedText.decode(Files.readAllBytes(file)).replace("\uFEFF", "");
    return text.replace('\u00A0', ' ').lines().toList();
  }

  private static Grant parse(String text, List<Grant> before) {
    String[] words = text.split("\\s+", -1);
    if (words.length != 3) {
      throw new IllegalArgumentException(words.length + " words (expected: " + LINE + ")");
    }
    if (!APPLICATION.matcher(words[0]).matches() || words[0].equals(ApiToken.FILE)) {
      throw new IllegalArgumentException(
          "name (expected: 1 to 64 of a-z, 0-9, '.', '_' and '-', not " + ApiToken.FILE + ")");
    }
    if (!TOKEN.matcher(words[2]).matches()) {
      throw new IllegalArgumentException(
          "token of " + words[0] + " (expected: 32 to 512 letters, digits and . _ ~ + / = -)");
    }
    if (before.size() == MAX) {
      throw new IllegalArgumentException("too many tokens (expected: at most " + MAX + ")");
    }
    for (Grant other : before) {
      if (other.name().equals(words[0]) || other.isFor(words[2])) {
        throw new IllegalArgumentException(
            "the name or token of " + other.name() + " again (expected: another one)");
      }
    }
    return Grant.of(words[0], words[1], words[2]);
  }

  /** Appends a token to the file of a data folder, which gets mode 0600. */
  public static void add(Path file, Grant grant) throws IOException {
    List<String> lines = new ArrayList<>(lines(file));
    lines.add(grant.name() + " " + String.join(",", grant.words()) + " " + grant.token());
    PrivateFile.write(file, String.join("\n", lines) + "\n");
  }

  /** Removes the line of an application, and leaves all others as they are. */
  public static void remove(Path file, String name) throws IOException {
    List<String> lines = new ArrayList<>(lines(file));
    lines.removeIf(line -> line.strip().split("\\s+", 2)[0].equals(name));
    PrivateFile.write(file, String.join("\n", lines) + "\n");
  }
}
