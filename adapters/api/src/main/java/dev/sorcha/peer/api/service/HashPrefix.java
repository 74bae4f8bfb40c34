package dev.sorcha.peer.api.service;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.index.IndexEntry;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The first hex digits of a hash, as screens print them.
 *
 * @param digits 6 to 64, in lower case
 */
public record HashPrefix(String digits) {

  /** There is no index by prefix, so a search scans from the newest item for at most this long. */
  public static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(8);

  private static final int MAX_DIGITS = 2 * TxId.BYTES;
  private static final Pattern DIGITS = Pattern.compile("[0-9a-f]{6,64}");

  /**
   * @throws ApiException with BAD_HASH
   */
  public HashPrefix {
    digits = digits.toLowerCase(Locale.ROOT);
    if (!DIGITS.matcher(digits).matches()) {
      throw new ApiException(ErrorCode.BAD_HASH, "prefix (expected: 6 to 64 hex digits)");
    }
  }

  /** Returns the prefix that a text is, if it is one. */
  public static Optional<HashPrefix> parse(String text) {
    return Optional.of(text.toLowerCase(Locale.ROOT))
        .filter(DIGITS.asMatchPredicate())
        .map(HashPrefix::new);
  }

  /** The hash, if all digits are known. */
  public Optional<TxId> whole() {
    return digits.length() == MAX_DIGITS ? Optional.of(TxId.parse(digits)) : Optional.empty();
  }

  public boolean matches(TxId id) {
    // Comparing the first three bytes spares almost every hash its text.
    return id.a() >>> 40 == HexFormat.fromHexDigits(digits, 0, 6) && id.hex().startsWith(digits);
  }

  /** Whether the ID of the message at a position, or the hash of its envelope, begins so. */
  public boolean matches(IndexEntry entry, long position) {
    return matches(entry.hash()) || matches(entry.idAt(position));
  }

  public ApiException timedOut() {
    return new ApiException(
        ErrorCode.NOT_FOUND,
        "none of the newest items begins with %s, and the search has ended after %d s; give a transaction's whole hash, or list the items by time"
            .formatted(digits, SEARCH_TIMEOUT.toSeconds()));
  }
}
