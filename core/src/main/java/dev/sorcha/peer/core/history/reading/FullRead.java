package dev.sorcha.peer.core.history.reading;

/**
 * A request to read a neighbour's log to its very end, in a read that begins after the request. An
 * ordinary read may stop where the last round of reconciliation did.
 */
public final class FullRead {

  public enum Status {
    PENDING,

    /** All that the log had at the time of the request is stored here, or cannot be had from it. */
    DONE,

    /** The neighbour has gone, is silent, or keeps refusing. */
    FAILED,

    /** This node could not save a transaction of the log. */
    NOT_SAVED
  }

  /** With the pauses between them, these take as long as a neighbour may be silent. */
  private static final int MAX_REFUSALS = 6;

  private Status status = Status.FAILED;
  private int refusals;

  /** Whether the read in progress fulfils the request if it reaches the end. */
  private boolean counts;

  /** After an abandoned read, the next one may take a page that was listed for the former. */
  private boolean mayGetStalePage;

  public Status status() {
    return status;
  }

  public boolean isPending() {
    return status == Status.PENDING;
  }

  void request() {
    status = Status.PENDING;
    refusals = 0;
    counts = false;
  }

  void onReadBegun() {
    counts = !mayGetStalePage;
  }

  void onReadEnded(boolean isFinished) {
    mayGetStalePage = !isFinished;
    if (isFinished && counts) {
      end(Status.DONE);
    }
  }

  void onRefused() {
    if (++refusals >= MAX_REFUSALS) {
      end(Status.FAILED);
    }
  }

  void end(Status outcome) {
    if (isPending()) {
      status = outcome;
    }
  }
}
