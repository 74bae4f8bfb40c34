package dev.sorcha.peer.api.auth;

import dev.sorcha.peer.base.files.EncodedText;
import dev.sorcha.peer.base.files.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Bearer token of the local API: 32 random bytes as 43 characters of Base64url, in {@code
 * api.token} in the data folder. Every user who can read that file may use the API.
 */
public final class ApiToken {

  static final String FILE = "api.token";
  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9_-]{43}");

  private final String text;

  private ApiToken(String text) {
    this.text = text;
  }

  /**
   * Returns the token of this data folder. The first call creates the file, with mode 0600.
   *
   * @throws IOException if the file cannot be read or written, if other users may read it (threat
   *     L4), or if it holds no token; the message has the remedy
   */
  public static ApiToken loadOrCreate(Path dataDir) throws IOException {
    return Files.exists(dataDir.resolve(FILE)) ? load(dataDir) : create(dataDir);
  }

  /**
   * Returns the token of the node that runs in this data folder, for its clients.
   *
   * @throws IOException as in {@link #loadOrCreate}, and if there is no token
   */
  public static ApiToken load(Path dataDir) throws IOException {
    Path file = dataDir.resolve(FILE);
    PrivateFile.require("api token", file);
    return read(file);
  }

  /** Reads a token file whatever its mode is, for a check of its content. */
  public static ApiToken read(Path file) throws IOException {
    String text = EncodedText.decode(Files.readAllBytes(file)).strip();
    if (!FORM.matcher(text).matches()) {
      throw new IOException(
          "api token: " + file + " holds no token (remove it: the next start makes a new one)");
    }
    return new ApiToken(text);
  }

  private static ApiToken create(Path dataDir) throws IOException {
    String text = TokenFile.newToken();
    PrivateFile.write(dataDir.resolve(FILE), text + "\n");
    return new ApiToken(text);
  }

  /** Returns the secret, for a client. It must never appear in a log or on a command line. */
  public String text() {
    return text;
  }

  /** Hides the secret. */
  @Override
  public String toString() {
    return "ApiToken";
  }
}
