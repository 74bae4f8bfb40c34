package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.history.serving.ClockJumps;
import dev.sorcha.peer.core.history.serving.LogView;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.node.history.upgrade.EarlierHistory;
import dev.sorcha.peer.topics.leaves.SlowPeriods;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The latest runs of this node, each with the position at which its log ended at the start. Like
 * the timelines of PostgreSQL, they show how much of the log that a neighbour has read is still the
 * same after a restore or a rollback. Immutable.
 */
record Runs(List<Run> all) {

  /**
   * @param startedAt when it began, less the steps by which the clock was then set back
   * @param pause see {@link LogView.Start}
   * @param jumpedTo its first record follows this position, because a crash or a restore skips some
   */
  record Run(long id, long position, Instant startedAt, Duration pause, long jumpedTo) {

    /** The highest position that an earlier run can have given out. */
    long lastAssigned() {
      return Math.max(position, jumpedTo);
    }
  }

  /** A neighbour that was away for more restarts compares the log from its beginning. */
  static final int MAX = 256;

  static final Runs NONE = new Runs(List.of());

  Runs {
    all = List.copyOf(all.subList(Math.max(0, all.size() - MAX), all.size()));
  }

  static Runs fromJson(JsonNode rows) {
    return new Runs(
        rows.valueStream()
            .map(row ->
                new Run(
                    row.path(0).asLong(0),
                    row.path(1).asLong(0),
                    Instant.ofEpochMilli(row.path(2).asLong(0)),
                    Duration.ofMillis(row.path(3).asLong(0)),
                    row.path(4).asLong(0)))
            .toList());
  }

  List<List<Long>> toJson() {
    return all.stream()
        .map(it ->
            List.of(
                it.id(),
                it.position(),
                it.startedAt().toEpochMilli(),
                it.pause().toMillis(),
                it.jumpedTo()))
        .toList();
  }

  /**
   * Returns these runs and a new one.
   *
   * @param lastStoredAt when the previous run stored its last record, if it has one
   */
  Runs with(long id, long position, long jumpedTo, Optional<Instant> lastStoredAt, Instant now) {
    Instant since = lastStoredAt.orElse(all.isEmpty() ? now : all.getLast().startedAt());
    Run run = new Run(id, position, now, Duration.between(since, now), jumpedTo);
    return new Runs(Stream.concat(all.stream(), Stream.of(run)).toList());
  }

  /**
   * Returns these runs after the clock has jumped. If it has jumped ahead, the present run gets a
   * further row, whose pause is the step.
   */
  Runs withClockStep(long position, Duration step, Instant now) {
    List<Run> rows = new ArrayList<>(all);
    Run last = rows.getLast();
    if (step.isNegative()) {
      rows.removeLast();
      rows.add(
          new Run(
              last.id(),
              last.position(),
              last.startedAt().plus(step),
              last.pause(),
              last.jumpedTo()));
    } else {
      rows.add(new Run(last.id(), Math.max(position, last.position()), now, step, last.jumpedTo()));
    }
    return new Runs(rows);
  }

  /**
   * The starts, by which records are dated. A step shows that the clock was behind since the row
   * before it, as if it had been set back there. If the machine has only slept, those records look
   * younger than they are, which hides none.
   */
  List<LogView.Start> starts() {
    List<LogView.Start> starts = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      Run run = all.get(i);
      boolean endsInStep = i + 1 < all.size() && all.get(i + 1).id() == run.id();
      Duration lag = endsInStep ? all.get(i + 1).pause() : Duration.ZERO;
      starts.add(new LogView.Start(run.position(), run.pause().plus(lag)));
      if (endsInStep) {
        starts.add(new LogView.Start(run.position(), lag.negated()));
      }
    }
    return starts;
  }

  /**
   * The same corrections as ranges of dates, because the topic index has positions of its own. A
   * period ends with a step, or with a start after which the clock was no longer behind.
   */
  SlowPeriods slowPeriods() {
    ClockJumps jumps = ClockJumps.find(Duration.ZERO, starts());
    List<SlowPeriods.Period> periods = new ArrayList<>();
    // Only a row whose own clock was right tells when the slow ones before it had ended.
    long endedBy = all.isEmpty() ? 0 : all.getLast().startedAt().toEpochMilli();
    for (int i = all.size() - 1; i > 0; i--) {
      Run before = all.get(i - 1);
      Run next = all.get(i);
      boolean isStep = next.id() == before.id();
      Duration lag = isStep ? next.pause() : jumps.correctionAt(next.position());
      long from = before.startedAt().toEpochMilli();
      if (isStep || (lag.isPositive() && before.position() < next.position())) {
        long until = next.startedAt().minus(Times.shorter(lag, next.pause())).toEpochMilli();
        endedBy = Math.max(endedBy, until + lag.toMillis());
        periods.addFirst(new SlowPeriods.Period(from, until, lag.toMillis(), endedBy));
      } else if (!lag.isPositive()) {
        endedBy = from;
      }
    }
    return new SlowPeriods(periods);
  }

  long current() {
    return all.getLast().id();
  }

  /** The position at which the latest run began; 0 if there is none. */
  long currentStart() {
    return all.isEmpty() ? 0 : all.getLast().position();
  }

  /** Whether a cursor shows records that this node has stored and since forgotten. */
  boolean hasForgotten(LogPosition cursor) {
    Optional<Run> next = Optional.empty();
    for (Run run : all.reversed()) {
      if (run.id() == cursor.run()) {
        return next.filter(it -> cursor.position() > it.lastAssigned()).isPresent();
      }
      next = Optional.of(run);
    }
    // A run is also unknown if it precedes these, or if a full disk kept it from storing anything.
    return cursor.run() != 0
        && next.filter(first -> cursor.position() > first.lastAssigned()).isPresent()
        && all.stream().noneMatch(it -> cursor.position() == it.lastAssigned());
  }

  /**
   * Returns the position up to which a cursor holds in the current log; empty for an unknown run.
   */
  OptionalLong resolve(LogPosition cursor) {
    if (cursor.run() == 0) {
      return EarlierHistory.resolve(cursor);
    }
    long position = cursor.position();
    boolean isSkipped = true;
    for (Run run : all.reversed()) {
      isSkipped &= cursor.position() <= run.jumpedTo();
      if (run.id() == cursor.run()) {
        // A cursor passes the jump at a start, and has then read no record that could be gone.
        return OptionalLong.of(
            isSkipped && position >= run.position() ? cursor.position() : position);
      }
      position = Math.min(position, run.position());
    }
    return OptionalLong.empty();
  }
}
