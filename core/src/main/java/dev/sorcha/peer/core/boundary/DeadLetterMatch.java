package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Locale;

/**
 * A filter for dead letters.
 *
 * @param ids the IDs to match; empty for all
 * @param reason text that the reason must contain, ignoring case; empty for all
 */
public record DeadLetterMatch(List<TxId> ids, String reason) {

  /** Limit for IDs in one filter. */
  public static final int MAX_IDS = 1_000;

  public DeadLetterMatch {
    ids = List.copyOf(ids);
    if (ids.size() > MAX_IDS) {
      throw new IllegalArgumentException(
          "ids: " + ids.size() + " (expected: at most " + MAX_IDS + ")");
    }
  }

  /** Whether the letter's reason matches. */
  public boolean hasReason(DeadLetter letter) {
    return reason.isEmpty()
        || letter.reason().toLowerCase(Locale.ROOT).contains(reason.toLowerCase(Locale.ROOT));
  }
}
