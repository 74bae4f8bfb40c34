package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * An invitation to a private network, and what has become of it.
 *
 * @param id identifies the invitation without revealing its secret
 * @param name name of the future member, or the stem of the names if it has several uses
 * @param by person or command that made it
 * @param uses how many nodes may join with it
 * @param usedBy the nodes that joined with it
 * @param leaf their rights, if they are leaves
 */
public record InvitationStatus(
    String id,
    String name,
    boolean readOnly,
    Instant created,
    Instant until,
    String by,
    int uses,
    List<PeerId> usedBy,
    State state,
    Optional<LeafRights> leaf) {

  /** The limit for the uses of one invitation. */
  public static final int MAX_USES = 1_000;

  public InvitationStatus {
    usedBy = List.copyOf(usedBy);
  }

  /** Whether a node can still join with an invitation, and otherwise why not. */
  public enum State {
    OPEN,
    USED,
    EXPIRED,
    WITHDRAWN;

    /** Returns the name in JSON and in commands. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
