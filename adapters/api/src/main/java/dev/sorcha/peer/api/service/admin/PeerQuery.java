package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.core.model.PeerId;
import java.util.Optional;

/**
 * Filter and page of a request for the peer table.
 *
 * @param state state of the wanted peers; empty for all
 * @param after last ID of the previous page
 * @param limit limit of rows, 1 to {@value #MAX}
 */
public record PeerQuery(Optional<PeerState> state, Optional<PeerId> after, int limit) {

  /** Most peers in one answer; a table can have 100,000. */
  static final int MAX = 200;

  /**
   * Parses a caller's parameters; an empty text means absent.
   *
   * @throws ApiException with BAD_PARAMETER or BAD_CURSOR
   */
  public static PeerQuery of(String state, String after, String limit) {
    return new PeerQuery(state(state), after(after), limit(limit));
  }

  /** Whether this is the first page of an unfiltered list. */
  boolean isFirstOfAll() {
    return state.isEmpty() && after.isEmpty();
  }

  private static Optional<PeerState> state(String text) {
    Optional<PeerState> state = PeerState.ofWord(text);
    if (state.isEmpty() && !text.isEmpty()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "state: "
              + shown(text)
              + " (expected: one of "
              + String.join(", ", PeerState.words())
              + ")");
    }
    return state;
  }

  private static Optional<PeerId> after(String text) {
    if (!text.isEmpty() && !PeerId.isValid(text)) {
      throw new ApiException(
          ErrorCode.BAD_CURSOR,
          "after: " + shown(text) + " (expected: 'next' of the previous page)");
    }
    return text.isEmpty() ? Optional.empty() : Optional.of(new PeerId(text));
  }

  private static int limit(String text) {
    try {
      int limit = text.isEmpty() ? MAX : Integer.parseInt(text);
      if (1 <= limit && limit <= MAX) {
        return limit;
      }
    } catch (NumberFormatException noNumber) {
      // Refused below, like a number out of range.
    }
    throw new ApiException(
        ErrorCode.BAD_PARAMETER, "limit: " + shown(text) + " (expected: 1.." + MAX + ")");
  }

  private static String shown(String text) {
    return text.length() > 80 ? text.substring(0, 80) + "..." : text;
  }
}
