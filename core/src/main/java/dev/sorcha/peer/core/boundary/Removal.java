package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A statement of a network's authority: this key is no longer a member. Adapters have verified its
 * signature.
 *
 * @param peer the removed key
 * @param name name of the member
 * @param reason text for people, at most {@value #MAX_REASON} characters
 * @param at time of the removal by the authority's clock
 * @param signed the statement with its signature, in Base64, as it is passed on
 */
public record Removal(PeerId peer, String name, String reason, Instant at, String signed) {

  /** Limit for the characters of a reason. A guess. */
  public static final int MAX_REASON = 200;

  private static final String REPLACED = "replaced by ";

  /** A refusal may have been cut off within the successor's ID. */
  private static final Pattern QUOTED_REPLACEMENT =
      Pattern.compile(": " + REPLACED + "[0-9a-f]{10}");

  /** The date and the reason, as findings and refusals quote them. */
  public String describe() {
    return at + (reason.isEmpty() ? "" : ": " + reason);
  }

  /** Whether a peer's refusal, of which only the text arrives, quotes the retirement of a key. */
  public static boolean isReplacementQuotedIn(String refusal) {
    return QUOTED_REPLACEMENT.matcher(refusal).find();
  }

  /** The reason of a removal that only retires a key, because its member has a new one. */
  public static String replacedBy(PeerId successor) {
    return REPLACED + successor;
  }

  /** The member's new key; empty if the member itself was removed. */
  public Optional<PeerId> successor() {
    return successorIn(reason);
  }

  /** The new key that a reason names, if it has the form of a replacement. */
  public static Optional<PeerId> successorIn(String reason) {
    return reason.startsWith(REPLACED)
        ? PeerId.named(reason.substring(REPLACED.length()))
        : Optional.empty();
  }
}
