package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The route of a transaction, as this node has seen it since its start.
 *
 * @param steps steps in their order; empty if none are remembered
 * @param more number of steps that were not kept
 */
public record Trail(List<Step> steps, int more) {

  /** Result for an unknown transaction. */
  public static final Trail NOTHING = new Trail(List.of(), 0);

  public Trail {
    steps = List.copyOf(steps);
  }

  /**
   * One step of the transaction.
   *
   * @param peer peer involved in the step, if there is one
   * @param detail description, or empty; possibly untrusted text
   */
  public record Step(Instant at, What what, Optional<PeerId> peer, String detail) {}

  /** Kinds of steps. Their words appear in JSON. */
  public enum What {
    /** Submitted by an application and stored on disk. */
    ACCEPTED("accepted"),
    /** Announced by a peer. */
    HEARD("heard"),
    /** Requested from a peer. */
    ASKED("asked"),
    /** A peer lacked the transaction or did not answer. */
    FAILED("failed"),
    /** Verified bytes arrived from a peer for the first time. */
    ARRIVED("arrived"),
    /** The same bytes arrived again. */
    AGAIN("again"),
    /** Received from a peer and stored on disk. */
    STORED("stored"),
    /** Announced to a peer. */
    TOLD("told"),
    /** Pushed to a peer. */
    PUSHED("pushed"),
    /** Requested by a peer. */
    WANTED("wanted"),
    /** Sent to a peer on request. */
    SERVED("served"),
    /** A peer acknowledged a copy on its disk. */
    CUSTODY("custody"),
    /** A peer refused the transaction. */
    DECLINED("declined"),
    /** Stored by enough peers. */
    SAFE("safe"),
    /** An attempt ended without an acknowledgement. */
    ATTEMPT_FAILED("attempt-failed"),
    /** The transaction became a dead letter. */
    DEAD("dead"),
    /** An announcement by a peer was ignored. */
    PASSED_OVER("passed-over");

    private final String word;

    What(String word) {
      this.word = word;
    }

    /** Returns the word used in JSON and commands. */
    public String word() {
      return word;
    }

    /** Whether the step proves that its peer has had the bytes. */
    public boolean peerHasIt() {
      return switch (this) {
        case HEARD, ARRIVED, AGAIN, SERVED, CUSTODY -> true;
        case ACCEPTED,
            ASKED,
            FAILED,
            STORED,
            TOLD,
            PUSHED,
            WANTED,
            DECLINED,
            SAFE,
            ATTEMPT_FAILED,
            DEAD,
            PASSED_OVER ->
            false;
      };
    }
  }
}
