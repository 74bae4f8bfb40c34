package dev.sorcha.peer.api.auth;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.base.files.WatchedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The tokens that both APIs accept: {@code api.token} with all rights, those in {@code api.tokens}
 * of the data folder, and those of a configured file. The two files are read again when they
 * change. Thread-safe.
 */
public final class Tokens {

  /** What a refused request should have shown. */
  public static final String EXPECTED =
      "Bearer and a token from 'sorcha-peer token add NAME --rights RIGHTS', or the operator's in"
          + " api.token in the node's data folder";

  private static final String SCHEME = "Bearer ";

  private final Grant own;
  private final List<WatchedFile<List<Grant>>> files;

  private Tokens(ApiToken own, List<WatchedFile<List<Grant>>> files) {
    this.own = new Grant(ApiToken.FILE, EnumSet.allOf(Right.class), own.text());
    this.files = files;
  }

  /**
   * Returns the tokens of a node.
   *
   * @param own has all rights
   * @param configured a further file, such as a mounted secret
   * @throws IOException if a file cannot be read, has a mistake, or can be read by others although
   *     it belongs to this user; the message has the remedy
   */
  public static Tokens load(Path dataDir, ApiToken own, Optional<Path> configured)
      throws IOException {
    return new Tokens(own, files(dataDir, configured));
  }

  /** Fails where a start would because of a token, and writes nothing. */
  public static void check(Path dataDir, Optional<Path> configured) throws IOException {
    if (Files.exists(dataDir.resolve(ApiToken.FILE))) {
      var _ = ApiToken.load(dataDir);
    }
    var _ = files(dataDir, configured);
  }

  private static List<WatchedFile<List<Grant>>> files(Path dataDir, Optional<Path> configured)
      throws IOException {
    List<WatchedFile<List<Grant>>> files = new ArrayList<>();
    files.add(watched(dataDir, dataDir.resolve(TokenFile.NAME)));
    if (configured.isPresent()) {
      if (Files.notExists(configured.get())) {
        throw new IOException(configured.get() + ": no such file (correct Api.Tokens)");
      }
      files.add(watched(dataDir, configured.get()));
    }
    return files;
  }

  private static WatchedFile<List<Grant>> watched(Path dataDir, Path file) throws IOException {
    return new WatchedFile<>(
        "tokens",
        List.of(file),
        path -> {
          requirePrivate(dataDir, path);
          return TokenFile.read(path);
        },
        (path, earlier) -> salvage(dataDir, path, earlier));
  }

  private static void requirePrivate(Path dataDir, Path file) throws IOException {
    // The modes of a mounted secret are those of the cluster.
    if (Files.exists(file) && isOfNodesUser(dataDir, file)) {
      PrivateFile.require("api tokens", file);
    }
  }

  /** A folder that does not exist yet will belong to this user. */
  private static boolean isOfNodesUser(Path dataDir, Path file) throws IOException {
    return Files.exists(dataDir)
        ? Files.getOwner(file).equals(Files.getOwner(dataDir))
        : Files.getOwner(file).getName().equals(System.getProperty("user.name"));
  }

  /** Returns the valid lines. A file that is open to others can revoke tokens, but adds none. */
  private static List<Grant> salvage(Path dataDir, Path file, List<Grant> earlier)
      throws IOException {
    List<Grant> valid = TokenFile.read(file, _ -> {});
    try {
      requirePrivate(dataDir, file);
      return valid;
    } catch (IOException shared) {
      return earlier.stream().filter(valid::contains).toList();
    }
  }

  /** The grant of {@code api.token}. */
  public Grant own() {
    return own;
  }

  /** Finds the grant of an {@code Authorization} header. */
  public Optional<Grant> authenticate(String authorization) {
    if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return Optional.empty();
    }
    String token = authorization.substring(SCHEME.length()).strip();
    return find(token)
        .or(() -> {
          // It may have been added a moment ago.
          files.forEach(WatchedFile::refreshIfTouched);
          return find(token);
        });
  }

  private Optional<Grant> find(String token) {
    // All are compared: the time of an answer does not tell which one was nearly right.
    Grant found = own.isFor(token) ? own : null;
    for (WatchedFile<List<Grant>> file : files) {
      for (Grant grant : file.content()) {
        found = grant.isFor(token) && found == null ? grant : found;
      }
    }
    return Optional.ofNullable(found);
  }

  /** Whether this token with these rights is still accepted. */
  public boolean isCurrent(Grant grant) {
    return all().anyMatch(grant::equals);
  }

  private Stream<Grant> all() {
    return Stream.concat(Stream.of(own), files.stream().flatMap(file -> file.content().stream()));
  }

  /** One line for each file that could not be read again. */
  public List<String> problems() {
    return files.stream().flatMap(file -> file.problem().stream()).toList();
  }

  /**
   * Reads changed files again.
   *
   * @return whether the tokens have changed
   */
  public boolean refresh() {
    boolean changed = false;
    for (WatchedFile<?> file : files) {
      changed |= file.refresh();
    }
    return changed;
  }
}
