package dev.sorcha.peer.node.validation;

import dev.sorcha.peer.core.health.ValidationFacts.Absence;
import dev.sorcha.peer.core.health.ValidationFacts.Cause;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides whether the validator is absent: it has not called, or has left the oldest transaction
 * without a verdict, for {@link #TIMEOUT}. Its next call ends that state. Not thread-safe.
 */
final class Presence {

  static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * A validator that is stuck on a transaction keeps calling, and so is absent only for moments.
   * The finding must outlast the time until the transaction is fetched and refused again.
   */
  private static final Duration STALL_SHOWN = Duration.ofMinutes(1);

  private Instant calledAt;
  private boolean isAbsent;

  /** The transaction on which all others wait, and since when they do. */
  private Optional<TxId> blocking = Optional.empty();

  private Instant blockingSince;
  private Optional<Absence> shown = Optional.empty();
  private Instant shownAt;

  /** A validator gets the usual time to make its first call. */
  Presence(Instant now) {
    this.calledAt = now;
    this.blockingSince = now;
    this.shownAt = now;
  }

  boolean isAbsent() {
    return isAbsent;
  }

  /** Returns whether this call ends an absence. */
  boolean onCall(Instant now) {
    boolean wasAbsent = isAbsent;
    calledAt = now;
    isAbsent = false;
    shown = shown.filter(it -> it.cause() != Cause.NO_CALL);
    return wasAbsent;
  }

  void onJudged(TxId id) {
    if (shown.isPresent() && shown.get().oldest().equals(Optional.of(id))) {
      shown = Optional.empty();
    }
  }

  /**
   * Returns whether an absence begins now.
   *
   * @param oldest the first transaction of the queue, if it waits for the validator
   * @param lacksRoom whether the validator has failed on it, and no copy could be kept
   */
  boolean review(Optional<TxId> oldest, boolean lacksRoom, Instant now) {
    if (isAbsent || oldest.isEmpty() || !oldest.equals(blocking)) {
      blocking = isAbsent ? Optional.empty() : oldest;
      blockingSince = now;
    }
    boolean isSilent = isOver(calledAt, now);
    if (isAbsent && isSilent && shown.filter(it -> it.cause() == Cause.NO_CALL).isEmpty()) {
      shown = Optional.of(new Absence(Cause.NO_CALL, shown.flatMap(Absence::oldest)));
    }
    if (isAbsent || !(isSilent || isOver(blockingSince, now))) {
      return false;
    }
    Cause stall = lacksRoom ? Cause.NO_ROOM : Cause.NO_VERDICT;
    isAbsent = true;
    blocking = Optional.empty();
    shown = Optional.of(new Absence(isSilent ? Cause.NO_CALL : stall, oldest));
    shownAt = now;
    return true;
  }

  /** What the operator should know. */
  Optional<Absence> absence(Instant now) {
    return shown.filter(_ -> isAbsent || shownAt.plus(STALL_SHOWN).isAfter(now));
  }

  private static boolean isOver(Instant since, Instant now) {
    return !since.plus(TIMEOUT).isAfter(now);
  }
}
