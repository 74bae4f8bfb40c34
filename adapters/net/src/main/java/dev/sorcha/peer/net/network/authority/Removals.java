package dev.sorcha.peer.net.network.authority;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.model.PeerId;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/** The text of a removal, which is a {@link SignedText} of {@value #LINES} lines. */
public final class Removals {

  private static final int LINES = 6;
  private static final String HEAD = "sorcha-removal 1";

  /** Longest statement in characters: names and reason have limits. */
  private static final int MAX_CHARACTERS = 2_000;

  /** How every signed removal begins. Base64 encodes whole groups of three bytes. */
  static final String PREFIX =
      Base64.getUrlEncoder().encodeToString(HEAD.substring(0, 15).getBytes(US_ASCII));

  private Removals() {}

  /** Signs a removal. */
  public static Removal sign(
      PrivateKey key, String network, PeerId peer, String name, String reason, Instant at)
      throws GeneralSecurityException {
    Instant second = Instant.ofEpochSecond(at.getEpochSecond());
    String text =
        String.join(
            "\n", HEAD, network, peer.hex(), name, second.toString(), reason.replace('\n', ' '));
    return new Removal(peer, name, reason.replace('\n', ' '), second, SignedText.sign(key, text));
  }

  /** Reads the text of a removal whose signature is valid; empty if it is something else. */
  static Optional<Removal> parse(String network, String text, String signed) {
    String[] lines = text.split("\n", -1);
    if (signed.length() > MAX_CHARACTERS
        || lines.length != LINES
        || !lines[0].equals(HEAD)
        || !lines[1].equals(network)) {
      return Optional.empty();
    }
    // A name contains no space. In a stored removal of a former authority, the reason follows the
    // name, and the last line names the next authority.
    String[] name = lines[3].split(" ", 2);
    String reason = name.length == 2 ? name[1] : lines[5];
    try {
      return Optional.of(
          new Removal(new PeerId(lines[2]), name[0], reason, Instant.parse(lines[4]), signed));
    } catch (IllegalArgumentException | DateTimeException invalid) {
      return Optional.empty();
    }
  }
}
