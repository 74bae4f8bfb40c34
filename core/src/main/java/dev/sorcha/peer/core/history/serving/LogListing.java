package dev.sorcha.peer.core.history.serving;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.history.Ages;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.stream.IntStream;

/** Decides what a page of the log lists, and how far back the log recognises duplicates. */
public final class LogListing {

  /** The number of records whose times estimate the beginning of the memory. */
  private static final int TIME_SAMPLES = 16;

  /** The age of younger records matters too little to end a page for it. */
  private static final Duration MIN_DIVIDED_AGE = Duration.ofHours(1);

  private final LogView log;
  private final Instant now;
  private final ClockJumps jumps;

  /**
   * @param now the time by the clock that dates the records
   */
  public LogListing(LogView log, Instant now) {
    this(log, now, ClockJumps.NONE);
  }

  private LogListing(LogView log, Instant now, ClockJumps jumps) {
    this.log = log;
    this.now = now;
    this.jumps = jumps;
  }

  /** Lists the page that a peer asks for. */
  public HistoryPage page(Frame.History.Ask ask) {
    Duration lead = ageOf(ask.query().sentAt());
    return new LogListing(log, now, ClockJumps.find(lead, log.starts())).list(ask);
  }

  private HistoryPage list(Frame.History.Ask ask) {
    LogQuery query = ask.query();
    long last = log.last();
    OptionalLong known = log.resolve(new LogPosition(query.run(), ask.after()));
    Optional<Instant> limit = query.maxAge().map(now::minus);
    long forgotten = log.forgottenThrough();
    Optional<Instant> startAt = query.startAge().map(now::minus);
    long start =
        Math.max(forgotten, known.orElseGet(() -> startAt.map(this::lastBefore).orElse(0L)));
    Map<Optional<PeerId>, Instant> omitted = new LinkedHashMap<>();
    long omittedThrough = 0;
    if (known.isPresent() && known.getAsLong() < forgotten) {
      omittedThrough = forgotten;
      omitted.put(Optional.empty(), storedBy(forgotten));
    }

    boolean isCursorRecent = known.isPresent() && query.isCursorRecent();
    List<HistoryPage.Entry> entries = new ArrayList<>();
    SequencedSet<TxId> late = new LinkedHashSet<>();
    OptionalInstant newestLate = OptionalInstant.NONE;
    long next = start;
    long bytes = 0;
    for (HistoryPage.Entry entry : recordsAfter(start)) {
      long size = entry.hasBody() ? entry.what().sizeBytes() : 0;
      if ((bytes > 0 && bytes + size > HistoryPage.MAX_BYTES)
          || omitted.size() == PageDetails.MAX_OMISSIONS) {
        break;
      }
      next = entry.position();
      boolean needsTime = next <= log.lateThrough() || (limit.isPresent() && !isCursorRecent);
      Optional<LogView.Arrival> arrival = needsTime ? arrivalAt(next) : Optional.empty();
      Optional<PeerId> source = arrival.flatMap(LogView.Arrival::lateSource);
      Instant firstSeen = arrival.map(LogView.Arrival::firstSeen).orElse(now);
      if ((source.isPresent() || !isCursorRecent)
          && limit.filter(firstSeen::isBefore).isPresent()) {
        omitted.merge(source, firstSeen, Times::later);
        omittedThrough = source.isEmpty() ? next : omittedThrough;
      } else if (query.wantsHistory() || !log.isWithheld(next)) {
        entries.add(entry);
        bytes += size;
        if (source.isPresent()) {
          late.add(entry.what().id());
          newestLate = newestLate.later(OptionalInstant.ofStored(firstSeen));
        }
      }
    }

    long remaining = log.countAfter(next);

    Instant oldAt = storedBy(next - 1);
    List<PageDetails.Omission> omissions = new ArrayList<>();
    for (var it : omitted.entrySet()) {
      long through = it.getKey().isEmpty() ? omittedThrough : 0;
      omissions.add(new PageDetails.Omission(ageOf(it.getValue()), it.getKey(), through));
    }
    // Positions jump at a crash or a restore, and the cursor of a reader must pass the jump.
    next = remaining == 0 ? Math.max(next, last) : next;
    Optional<PageDetails.FirstContact> firstContact =
        known.isPresent() ? Optional.empty() : Optional.of(firstContact(query, start));
    return new HistoryPage(
        ask.after(),
        start,
        entries,
        next,
        next + remaining,
        new HistoryPage.Late(late, Ages.of(newestLate, now)),
        new PageDetails(
                log.run(),
                remaining == 0,
                List.of(),
                ageOf(oldAt),
                omissions,
                List.of(),
                firstContact)
            .withRestoreAge(restoreAge(start, next)));
  }

  private Optional<Duration> restoreAge(long after, long through) {
    return log.latestRestore()
        .filter(it -> after < it.through() && it.through() <= through)
        .map(it -> ageOf(it.at()));
  }

  /**
   * A page has one age for all its old transactions, so it ends before records that are less than
   * half as old as its first. Otherwise a reader would pass old history on as new.
   */
  private List<HistoryPage.Entry> recordsAfter(long start) {
    List<HistoryPage.Entry> records = ofFirstRun(log.after(start, HistoryPage.MAX));
    Duration age = storedAfter(start).map(this::ageOf).orElse(Duration.ZERO);
    Instant middle = now.minus(age.dividedBy(2));
    if (records.isEmpty()
        || age.compareTo(MIN_DIVIDED_AGE) < 0
        || isNextStoredBefore(records.getLast().position() - 1, middle)) {
      return records;
    }
    long through = Math.max(lastBefore(middle), records.getFirst().position());
    return records.stream().takeWhile(it -> it.position() <= through).toList();
  }

  /** The network goes on while a node is down, so no date fits both sides of a start. */
  private List<HistoryPage.Entry> ofFirstRun(List<HistoryPage.Entry> records) {
    long first = records.isEmpty() ? 0 : records.getFirst().position();
    long end =
        log.starts().stream()
            .mapToLong(LogView.Start::position)
            .filter(it -> it >= first)
            .min()
            .orElse(Long.MAX_VALUE);
    return records.stream().takeWhile(it -> it.position() <= end).toList();
  }

  private PageDetails.FirstContact firstContact(LogQuery query, long start) {
    OptionalInstant completeSince =
        start == 0 ? OptionalInstant.NONE : OptionalInstant.ofStored(storedBy(start - 1));
    return new PageDetails.FirstContact(
        start, lastBefore(now.minus(query.joinedAge())), Ages.of(completeSince, now));
  }

  /** The last position that was stored before a time; 0 if no remembered one was. */
  private long lastBefore(Instant time) {
    long found = 0;
    long low = log.forgottenThrough();
    long high = log.last();
    while (low < high) {
      long middle = low + (high - low) / 2;
      List<HistoryPage.Entry> next = log.after(middle, 1);
      if (!next.isEmpty() && isNextStoredBefore(middle, time)) {
        low = next.getFirst().position();
        found = low;
      } else {
        high = middle;
      }
    }
    return found;
  }

  /** When the first remembered record after a position was stored; empty if that is unknown. */
  private Optional<Instant> storedAfter(long position) {
    return arrivalAfter(position).map(LogView.Arrival::storedAt);
  }

  /** The same as an upper bound, for a frame. A date that is too early would hide records. */
  private Instant storedBy(long position) {
    return storedAfter(position).orElse(now);
  }

  private boolean isNextStoredBefore(long position, Instant time) {
    return storedAfter(position).filter(time::isAfter).isPresent();
  }

  /** A damaged record was stored no later than the next readable one. */
  private Optional<LogView.Arrival> arrivalAfter(long position) {
    Optional<Long> next = recordAfter(position);
    return next.flatMap(this::arrivalAt)
        .or(() -> next.map(this::endOfDamage).flatMap(this::recordAfter).flatMap(this::arrivalAt));
  }

  /** Uses an exponential search, because a whole segment may be lost. */
  private long endOfDamage(long damaged) {
    long low = damaged - 1;
    long step = 1;
    while (isDamagedAfter(low + step)) {
      low += step;
      step *= 2;
    }
    while (step > 1) {
      step /= 2;
      low += isDamagedAfter(low + step) ? step : 0;
    }
    return low + 1;
  }

  private boolean isDamagedAfter(long position) {
    return recordAfter(position).filter(it -> log.arrivalAt(it).isEmpty()).isPresent();
  }

  private Optional<Long> recordAfter(long position) {
    return log.after(Math.max(position, log.forgottenThrough()), 1).stream()
        .findFirst()
        .map(HistoryPage.Entry::position);
  }

  private Optional<LogView.Arrival> arrivalAt(long position) {
    return log.arrivalAt(position).map(arrival -> jumps.correct(position, arrival));
  }

  /**
   * Finds out how far back the log recognises duplicates. A neighbour may store a transaction as
   * late as two fifths of the capacity without marking it, so a cursor is recent for half of it.
   * The last tenth is a reserve for what is forgotten during a read.
   *
   * @param capacity the number of IDs that the log remembers
   */
  public LogMemory memory(long capacity) {
    long count = log.countAfter(log.forgottenThrough());
    long remembered = Math.min(count, capacity - LogMemory.reserveOf(capacity));
    if (log.forgottenThrough() == 0 && remembered == count) {
      return new LogMemory(log.last(), 0, Optional.empty(), 0, capacity, 0);
    }
    // Late and live records may alternate, and the earliest time makes a peer offer more.
    Instant firstSeen =
        IntStream.range(0, TIME_SAMPLES)
            .mapToObj(i -> followedBy(remembered - i * remembered / (2 * TIME_SAMPLES)))
            .map(position -> arrivalAfter(position).map(LogView.Arrival::firstSeen).orElse(now))
            .min(Comparator.naturalOrder())
            .orElseThrow();
    // If the date is unknown or the clock was set back, a repeat is the smaller harm than a limit
    // that excludes everything. A log that remembers nothing recognises only what is yet to come.
    long recentFrom = followedBy(capacity / 2);
    Optional<Instant> stored = count == 0 ? Optional.of(now) : storedAfter(followedBy(remembered));

    return new LogMemory(
        log.last(),
        recentFrom,
        stored
            .filter(it -> !it.isAfter(now))
            .map(it -> new LogMemory.Horizon(it, firstSeen, storedBy(recentFrom))),
        log.forgottenThrough(),
        capacity,
        0);
  }

  /** The first position that at most this many records follow. */
  private long followedBy(long records) {
    long low = log.forgottenThrough();
    long high = log.last();
    while (low < high) {
      long middle = low + (high - low) / 2;
      if (log.countAfter(middle) <= records) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private Duration ageOf(Instant time) {
    return Ages.of(OptionalInstant.ofStored(time), now);
  }
}
