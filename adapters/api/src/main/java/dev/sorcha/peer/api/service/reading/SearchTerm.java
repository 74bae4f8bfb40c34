package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.HashPrefix;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Payload;
import java.text.Normalizer;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What a person searches for: an ID, an envelope's hash, or text in a message. Case is ignored. */
public final class SearchTerm {

  public static final int MAX_LENGTH = 256;

  private static final int WINDOW_BYTES = 64 << 10;

  /**
   * Windows overlap by the longest term in decomposed UTF-8, so that each match lies within one.
   */
  private static final int OVERLAP_BYTES = 12 * MAX_LENGTH;

  /**
   * Normalisation sorts a run of accents in quadratic time, so longer runs are split. No language
   * needs more than this (Unicode Standard Annex 15, Stream-Safe Text Format).
   */
  private static final int MAX_ACCENTS = 30;

  enum Result {
    MATCH,
    NO_MATCH,
    UNFINISHED
  }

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

  /**
   * @param givesUp is asked between the parts of a large payload
   */
  Result test(OpenedMessage message, BooleanSupplier givesUp) {
    boolean isFound =
        folded.isEmpty()
            || prefix
                .filter(it -> it.matches(message.entry(), message.row().sequence()))
                .isPresent()
            || message.content().headers().values().stream().anyMatch(this::isIn);
    return isFound ? Result.MATCH : test(message.content().payload(), givesUp);
  }

  private Result test(Payload payload, BooleanSupplier givesUp) {
    for (int offset = 0; offset < payload.size(); offset += WINDOW_BYTES) {
      if (offset > 0 && givesUp.getAsBoolean()) {
        return Result.UNFINISHED;
      }
      if (isIn(payload.read(offset, WINDOW_BYTES + OVERLAP_BYTES).toStringUtf8())) {
        return Result.MATCH;
      }
    }
    return Result.NO_MATCH;
  }

  /** Whether a hash begins with the term. */
  boolean names(TxId id) {
    return prefix.filter(it -> it.matches(id)).isPresent();
  }

  public boolean isIn(String text) {
    return fold(text).contains(folded);
  }

  /**
   * Unlike {@link String#toLowerCase}, this treats a letter alike wherever it stands, and however
   * its accents are encoded.
   */
  static String fold(String text) {
    StringBuilder result = new StringBuilder(text.length());
    int start = 0;
    int accents = 0;
    for (int index = 0; index < text.length(); ) {
      int codePoint = text.codePointAt(index);
      accents = isAccent(codePoint) ? accents + 1 : 0;
      if (accents > MAX_ACCENTS) {
        appendFolded(text.substring(start, index), result);
        start = index;
        accents = 1;
      }
      index += Character.charCount(codePoint);
    }
    appendFolded(text.substring(start), result);
    return result.toString();
  }

  private static boolean isAccent(int codePoint) {
    int type = Character.getType(codePoint);
    return type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK;
  }

  private static void appendFolded(String text, StringBuilder result) {
    Normalizer.normalize(text, Normalizer.Form.NFC)
        .codePoints()
        .forEach(it -> result.appendCodePoint(Character.toLowerCase(Character.toUpperCase(it))));
  }
}
