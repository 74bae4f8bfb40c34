package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.Check;
import java.time.Duration;
import java.time.Instant;

/** The five dates of the {@link CatchUpState}, which say for which time nothing is missing. */
public final class Completeness {

  /** How stale the saved time of the last complete state may be. */
  private static final Duration RESOLUTION = Duration.ofMinutes(1);

  private final Runnable onChanged;
  private OptionalInstant firstStartTime = OptionalInstant.NONE;

  /** It is no later than the first start, if that is known. */
  private OptionalInstant completeSince = OptionalInstant.NONE;

  private OptionalInstant completeUntil = OptionalInstant.NONE;
  private OptionalInstant untrackedUntil = OptionalInstant.NONE;
  private OptionalInstant rolledBackAt = OptionalInstant.NONE;
  private boolean hasCaughtUp;

  /** Whether this node has been running and able to store since {@code completeUntil}. */
  private boolean isUninterrupted;

  Completeness(Runnable onChanged) {
    this.onChanged = onChanged;
  }

  void onStarted(CatchUpState saved, Instant now) {
    firstStartTime = saved.firstStartTime();
    completeSince = saved.completeSince();
    completeUntil = saved.completeUntil();
    untrackedUntil = saved.untrackedUntil();
    rolledBackAt = saved.rolledBackAt().atMost(now);
    hasCaughtUp = saved.hasCaughtUp();
  }

  /**
   * Times that now lie in the future would excuse every transaction that a log cannot show.
   *
   * @return the latest time that any part of the state may keep
   */
  OptionalInstant onClockSetBack(Instant now) {
    Duration setback = Duration.between(now, completeUntil.atLeast(now));
    // Even if the step is small, the downtime has hidden a part of it.
    OptionalInstant latest = OptionalInstant.of(now.minus(RESOLUTION));
    if (setback.compareTo(RESOLUTION) > 0) {
      completeSince = completeSince.minus(setback).ifAfterEpoch();
      firstStartTime = OptionalInstant.NONE;
      latest = OptionalInstant.NONE;
    }
    completeUntil = completeUntil.earlier(latest);
    untrackedUntil = untrackedUntil.earlier(latest);
    return latest;
  }

  public OptionalInstant firstStartTime() {
    return firstStartTime;
  }

  public OptionalInstant completeSince() {
    return completeSince;
  }

  public OptionalInstant completeUntil() {
    return completeUntil;
  }

  OptionalInstant untrackedUntil() {
    return untrackedUntil;
  }

  OptionalInstant rolledBackAt() {
    return rolledBackAt;
  }

  /** See {@link CatchUpState#hasCaughtUp}. */
  public boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  public void onCaughtUp() {
    if (!hasCaughtUp) {
      hasCaughtUp = true;
      onChanged.run();
    }
  }

  public boolean isUninterrupted() {
    return isUninterrupted;
  }

  public void onStorageChanged() {
    isUninterrupted = false;
  }

  /** Whether this node still has what it stored itself at a time, which a rollback may undo. */
  public boolean hasOwnRecords(Instant time) {
    return rolledBackAt.isBefore(time) || !completeUntil.isBefore(time);
  }

  /** A peer has read a part of this node's log that no longer exists. */
  public void onRollbackShown(Instant now) {
    rolledBackAt = OptionalInstant.of(now);
    onChanged.run();
  }

  /** This node has passed over transactions up to a time, or up to its first start. */
  public void onPassedOver(Instant time) {
    OptionalInstant until = firstStartTime.earlier(OptionalInstant.ifAfterEpoch(time));
    if (until.isAfter(completeSince)) {
      completeSince = until;
      onChanged.run();
    }
  }

  void onComplete(Instant time, OptionalInstant saved) {
    completeUntil = OptionalInstant.of(time);
    isUninterrupted = true;
    if (!saved.isAfter(time.minus(RESOLUTION)) || !saved.isBefore(time.plus(RESOLUTION))) {
      onChanged.run();
    }
  }

  void checkInvariants() {
    Check.invariant(
        !firstStartTime.isPresent() || !completeSince.isAfter(firstStartTime),
        "only what predates the first start is passed over");
  }
}
