package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.model.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * When the known transactions arrived, by their positions in the order of arrival. It holds at most
 * {@value #MAX_SPANS} spans of positions, each with its earliest and latest time.
 *
 * <p>Times of earlier runs come from the wall clock and need not be in order. Both questions err in
 * the direction that makes a peer offer more.
 */
final class ArrivalTimes {

  private static final int MAX_SPANS = 256;

  /** Arrivals within this time may share a span. */
  private static final Duration RESOLUTION = Duration.ofMillis(100);

  /** The positions from {@code start} (inclusive) to {@code end} (exclusive). */
  private record Span(long start, long end, Instant earliest, Instant latest) {

    Span join(Span next) {
      return new Span(
          start,
          next.end,
          Times.earlier(earliest, next.earliest),
          Times.later(latest, next.latest));
    }

    /** How imprecise the span is: it is large if many positions share a long time. */
    double imprecision() {
      return (double) (end - start) * (1.0 + latest.toEpochMilli() - earliest.toEpochMilli());
    }
  }

  private final List<Span> spans = new ArrayList<>();
  private final long maxShared;
  private long end;

  /**
   * @param capacity the number of transactions that the node remembers
   */
  ArrivalTimes(int capacity) {
    this.maxShared = capacity / MAX_SPANS;
  }

  /** Notes that all further positions before {@code newEnd} arrived between two times. */
  void add(long newEnd, Instant one, Instant other) {
    if (newEnd <= end) {
      return;
    }
    Span added = new Span(end, newEnd, Times.earlier(one, other), Times.later(one, other));
    end = newEnd;
    if (!spans.isEmpty() && newEnd - spans.getLast().start() <= maxShared) {
      Span joined = spans.getLast().join(added);
      if (joined.latest().isBefore(joined.earliest().plus(RESOLUTION))) {
        spans.set(spans.size() - 1, joined);
        return;
      }
    }
    spans.add(added);
    if (spans.size() > MAX_SPANS) {
      joinTwo();
    }
  }

  /**
   * Joins the neighbours that lose the least precision, so a long pause stays a boundary. The
   * newest span stays open for further arrivals, or each of them would cause this search.
   */
  private void joinTwo() {
    int best = 0;
    double min = Double.MAX_VALUE;
    for (int i = 0; i + 2 < spans.size(); i++) {
      double imprecision = spans.get(i).join(spans.get(i + 1)).imprecision();
      if (imprecision < min) {
        min = imprecision;
        best = i;
      }
    }
    Span next = spans.remove(best + 1);
    spans.set(best, spans.get(best).join(next));
  }

  /** Drops the times of positions before this one. */
  void forgetBefore(long position) {
    while (!spans.isEmpty() && spans.getFirst().end() <= position) {
      spans.removeFirst();
    }
  }

  /** The first position that may have arrived at this time or later. */
  long firstSince(Instant time) {
    for (Span span : spans) {
      if (!span.latest().isBefore(time)) {
        return span.start();
      }
    }
    return end;
  }

  /** A time at or before the arrival of all positions from this one on; the maximum if none. */
  Instant earliestFrom(long position) {
    Instant earliest = Instant.MAX;
    for (Span span : spans) {
      earliest = span.end() > position ? Times.earlier(earliest, span.earliest()) : earliest;
    }
    return earliest;
  }
}
