package dev.sorcha.peer.node.api.service;

import dev.sorcha.peer.node.topics.envelope.Payload;
import java.text.Normalizer;
import java.util.Optional;

/** What a person searches for: an ID, an envelope's hash, or text in a message. Case is ignored. */
public final class SearchTerm {

  public static final int MAX_LENGTH = 256;

  private static final int WINDOW_BYTES = 64 << 10;

  /**
   * Windows overlap by the longest term in decomposed UTF-8, so that each match lies within one.
   */
  private static final int OVERLAP_BYTES = 12 * MAX_LENGTH;

  private final String folded;
  private final Optional<HashPrefix> prefix;

  /**
   * @param text matches every message if it is blank
   * @throws ApiException with BAD_PARAMETER
   */
  public SearchTerm(String text) {
    int length = text.codePointCount(0, text.length());
    if (length > MAX_LENGTH) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "q: %d characters (expected: at most %d)".formatted(length, MAX_LENGTH));
    }
    this.folded = fold(text.strip());
    this.prefix = HashPrefix.parse(folded);
  }

  boolean matches(OpenedMessage message) {
    return folded.isEmpty()
        || prefix.filter(it -> it.matches(message.entry(), message.row().sequence())).isPresent()
        || message.content().headers().values().stream().anyMatch(this::isIn)
        || isIn(message.content().payload());
  }

  private boolean isIn(Payload payload) {
    for (int offset = 0; offset < payload.size(); offset += WINDOW_BYTES) {
      if (isIn(payload.read(offset, WINDOW_BYTES + OVERLAP_BYTES).toStringUtf8())) {
        return true;
      }
    }
    return false;
  }

  private boolean isIn(String text) {
    return fold(text).contains(folded);
  }

  /**
   * Unlike {@link String#toLowerCase}, this treats a letter alike wherever it stands, and however
   * its accents are encoded.
   */
  private static String fold(String text) {
    StringBuilder result = new StringBuilder(text.length());
    Normalizer.normalize(text, Normalizer.Form.NFC)
        .codePoints()
        .forEach(it -> result.appendCodePoint(Character.toLowerCase(Character.toUpperCase(it))));
    return result.toString();
  }
}
