package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.history.serving.LogView;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToIntFunction;

/** The order of a simulated node's transactions. It is never rolled back, so it has one run. */
final class SimLog implements LogView {

  private record Row(Announcement what, Arrival arrival) {}

  private static final long RUN = 1;

  private final ToIntFunction<TxId> storedBytes;

  /** The first row has position 1. */
  private final List<Row> rows = new ArrayList<>();

  private long lateThrough;
  private long forgottenThrough;

  /**
   * @param storedBytes gives 0 for a pruned body
   */
  SimLog(ToIntFunction<TxId> storedBytes) {
    this.storedBytes = storedBytes;
  }

  void append(TxId id, int sizeBytes, Instant now) {
    rows.add(new Row(new Announcement(id, sizeBytes), new Arrival(now, now, Optional.empty())));
  }

  /** The newest transaction was fetched late. */
  void dateLast(Instant firstSeen, PeerId source) {
    Row row = rows.removeLast();
    rows.add(
        new Row(row.what(), new Arrival(row.arrival().storedAt(), firstSeen, Optional.of(source))));
    lateThrough = last();
  }

  /** Dates all transactions earlier by this time. */
  void age(Duration time) {
    rows.replaceAll(row -> {
      Arrival at = row.arrival();
      return new Row(
          row.what(),
          new Arrival(at.storedAt().minus(time), at.firstSeen().minus(time), at.lateSource()));
    });
  }

  TxId idAt(long position) {
    return rows.get((int) position - 1).what().id();
  }

  /** Forgets the oldest remembered record, and returns its ID. */
  TxId forgetOldest() {
    return idAt(++forgottenThrough);
  }

  Optional<Instant> firstStoredAt() {
    return rows.stream().findFirst().map(row -> row.arrival().storedAt());
  }

  @Override
  public long run() {
    return RUN;
  }

  @Override
  public List<Start> starts() {
    return List.of();
  }

  @Override
  public Optional<Restore> latestRestore() {
    return Optional.empty();
  }

  @Override
  public OptionalLong resolve(LogPosition cursor) {
    return cursor.run() == RUN && cursor.position() <= last()
        ? OptionalLong.of(cursor.position())
        : OptionalLong.empty();
  }

  @Override
  public long last() {
    return rows.size();
  }

  @Override
  public long forgottenThrough() {
    return forgottenThrough;
  }

  @Override
  public long lateThrough() {
    return lateThrough;
  }

  @Override
  public List<HistoryPage.Entry> after(long position, int limit) {
    List<HistoryPage.Entry> entries = new ArrayList<>();
    for (long next = Math.max(position, forgottenThrough);
        next < last() && entries.size() < limit;
        next++) {
      Announcement what = rows.get((int) next).what();
      entries.add(new HistoryPage.Entry(next + 1, what, storedBytes.applyAsInt(what.id()) > 0));
    }
    return entries;
  }

  @Override
  public long countAfter(long position) {
    return Math.max(0, last() - Math.max(position, forgottenThrough));
  }

  @Override
  public Optional<Arrival> arrivalAt(long position) {
    return Optional.of(rows.get((int) position - 1).arrival());
  }

  @Override
  public boolean isWithheld(long position) {
    return false;
  }
}
