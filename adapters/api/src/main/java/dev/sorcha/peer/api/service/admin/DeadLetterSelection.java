package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.Ids;
import dev.sorcha.peer.core.boundary.DeadLetterMatch;
import java.util.List;

/** Parses a caller's selection of dead letters. */
public final class DeadLetterSelection {

  private static final int MAX_REASON = 200;

  private DeadLetterSelection() {}

  /** Selects dead letters whose reason contains this text; an empty text selects all. */
  public static DeadLetterMatch withReason(String reason) {
    return of(List.of(), reason);
  }

  /**
   * Selects dead letters for a change. An empty request is an error: only {@code all} selects all
   * of them.
   *
   * @throws ApiException with BAD_PARAMETER or BAD_HASH
   */
  public static DeadLetterMatch toChange(List<String> hashes, String reason, boolean all) {
    if (hashes.isEmpty() && reason.isEmpty() && !all) {
      throw bad("hashes, reason, all: none given (expected: at least one)");
    }
    if (all && !hashes.isEmpty()) {
      throw bad("all: true with hashes (expected: one of them)");
    }
    return of(hashes, reason);
  }

  private static DeadLetterMatch of(List<String> hashes, String reason) {
    if (hashes.size() > DeadLetterMatch.MAX_IDS) {
      throw bad("hashes: " + hashes.size() + " (expected: <= " + DeadLetterMatch.MAX_IDS + ")");
    }
    if (reason.length() > MAX_REASON) {
      throw bad("reason: " + reason.length() + " characters (expected: <= " + MAX_REASON + ")");
    }
    return new DeadLetterMatch(hashes.stream().map(Ids::transaction).toList(), reason);
  }

  private static ApiException bad(String detail) {
    return new ApiException(ErrorCode.BAD_PARAMETER, detail);
  }
}
