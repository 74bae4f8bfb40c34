package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.net.network.authority.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Where a node finds the key of its network. The file is read for every use, so that an operator
 * can keep it offline in between.
 */
public final class AuthorityKey {

  /** The pause between two checks of a key that was usable. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  private final Path file;
  private final boolean configured;
  private volatile String passphrase;
  private volatile Optional<String> problem = Optional.empty();

  /** Guarded by this. */
  private final RetryTimer nextCheck = new RetryTimer();

  /**
   * @param configured the file that the configuration names instead of {@code network/ca.key}
   * @param passphrase decrypts the key; empty for none
   */
  public AuthorityKey(PrivateNetwork network, Optional<Path> configured, String passphrase) {
    this.file = configured.orElse(network.keyFile());
    this.configured = configured.isPresent();
    this.passphrase = passphrase;
  }

  /** Whether the configuration gives this node the key, as it does for every pod of a cluster. */
  boolean isConfigured() {
    return configured;
  }

  boolean isPresent() {
    return Files.exists(file);
  }

  /**
   * Reads the key.
   *
   * @throws IOException if it is missing, unreadable or not the key of this root certificate
   */
  Authority open(String network, X509Certificate root) throws IOException {
    return Authority.open(network, file, root, passphrase.toCharArray());
  }

  /** Tries the key now and then, so that an unusable one is noticed before it is needed. */
  synchronized void check(String network, X509Certificate root, Instant now) {
    if (!configured && !isPresent()) {
      problem = Optional.empty();
      nextCheck.reset();
    } else if (problem.isPresent() || nextCheck.isOver(now)) {
      nextCheck.pause(now, CHECK_INTERVAL, CHECK_INTERVAL);
      try {
        var _ = open(network, root);
        problem = Optional.empty();
      } catch (IOException unusable) {
        problem = Optional.of(String.valueOf(unusable.getMessage()));
      }
    }
  }

  /** Why the last check failed. */
  Optional<String> problem() {
    return problem;
  }

  /**
   * Checks a key, and only then stores it as it came. Its passphrase is kept in memory.
   *
   * @param content the key file; empty to use the one that is in place
   * @param given its passphrase; empty to use the one that the node was started with
   */
  void install(String network, X509Certificate root, byte[] content, char[] given)
      throws IOException {
    String secret = given.length == 0 ? passphrase : new String(given);
    if (content.length == 0) {
      var _ = Authority.open(network, file, root, secret.toCharArray());
    } else {
      Authority.requireKey(network, content, root, secret.toCharArray());
      if (configured) {
        return;
      }
      PrivateFile.write(file, content);
    }
    passphrase = secret;
  }
}
