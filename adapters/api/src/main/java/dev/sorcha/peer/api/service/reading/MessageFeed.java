package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.topics.envelope.TopicLimits;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * One reader's position in the topic index. One thread uses it.
 *
 * <p>Like a {@link DeliveryFeed}, it stops with an error where selected messages were pruned or are
 * damaged, unless the reader has accepted that gap. A gap of the log may or may not concern its
 * topics, so it only reports that: as {@link #pendingGap}, and with the next row.
 */
final class MessageFeed implements CursorFeed {

  /** Rows are small, because they hold no content. */
  private static final int MAX_ROWS = TopicLimits.MAX_MESSAGES;

  /** How often a subscriber checks whether a rebuild has found its place. */
  private static final Duration REBUILD_POLL_INTERVAL = Duration.ofMillis(100);

  private final DeliveryReader reader;
  private final TopicIndex index;
  private final MessageSelection selection;
  private final Optional<Subscriber> subscriber;
  private final String remedy;
  private final UnaryOperator<ApiException> onGap;

  /** The selected entries after the cursor, up to {@link #scanned}. */
  private final ArrayDeque<IndexEntry> entries = new ArrayDeque<>();

  private long scanned;

  /** The position of the last row that was returned, or the first cursor. */
  private long previous;

  private long acceptedGap;
  private boolean isSkipping;

  /** What the next row reports. */
  private Optional<Gap> passed = Optional.empty();

  private volatile Optional<Gap> pendingGap = Optional.empty();

  MessageFeed(
      DeliveryReader reader,
      TopicIndex index,
      MessageSelection selection,
      Optional<Subscriber> subscriber,
      long cursor,
      DeliveryFeed.Pruned rule,
      String remedy,
      UnaryOperator<ApiException> onGap) {
    this.reader = reader;
    this.index = index;
    this.selection = selection;
    this.subscriber = subscriber;
    this.remedy = remedy;
    this.onGap = onGap;
    this.scanned = cursor;
    this.previous = cursor;
    this.acceptedGap = rule.accepted();
    this.isSkipping = rule.isSkipped();
    if (cursor > Math.max(index.last(), resumePoint().orElse(cursor))) {
      throw new ApiException(
          ErrorCode.CURSOR_AHEAD,
          "cursor: %d (expected: <= %d); it belongs to another data folder, %safter=0"
              .formatted(cursor, index.last(), remedy));
    }
    if (isSkipping) {
      acceptedGap = Backend.read(() -> index.prunedAfter(selection, cursor));
    }
    // These may or may not have been in the reader's topics, so they do not stop it.
    long forgotten = Backend.read(index::forgottenThrough);
    if (forgotten > cursor) {
      passed = Optional.of(new Gap(cursor, forgotten, Gap.Cause.PRUNED));
    }
    index
        .skippedAfter(cursor)
        .ifPresent(it -> passed = Optional.of(passed.map(it::span).orElse(it)));
    readPage();
  }

  @Override
  public List<Delivered> next(Duration timeout) throws InterruptedException {
    return next(timeout, MAX_ROWS);
  }

  @Override
  public List<Delivered> next(Duration timeout, int max) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    long end = index.last();
    List<Delivered> rows = new ArrayList<>();
    while (rows.isEmpty()) {
      if (resumePoint().isEmpty()) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          break;
        }
        TimeUnit.NANOSECONDS.sleep(Math.min(left, REBUILD_POLL_INTERVAL.toNanos()));
        continue;
      }
      if (entries.isEmpty()) {
        if (!index.awaitAfter(scanned, deadline - System.nanoTime())) {
          break;
        }
        readPage();
      }
      take(rows, Math.min(max, MAX_ROWS));
      // Other topics may never pause, and the stream has heartbeats to write.
      if (entries.isEmpty() && deadline - System.nanoTime() <= 0 && scanned >= end) {
        break;
      }
    }
    if (subscriber.isEmpty()) {
      index.onHandedOut(previous);
    }
    pendingGap = entries.isEmpty() ? withNotices(passed, scanned + 1) : Optional.empty();
    return rows;
  }

  @Override
  public Optional<Gap> pendingGap() {
    return pendingGap;
  }

  private OptionalLong resumePoint() {
    return subscriber.map(index.resumePoints()::of).orElse(OptionalLong.of(0));
  }

  private void readPage() {
    TopicIndex.Page page = Backend.read(() -> index.read(selection, scanned));
    // Asked afterwards, because the page may already be one of a rebuilt index.
    OptionalLong resumesAfter = resumePoint();
    if (resumesAfter.isEmpty()) {
      return;
    }
    if (resumesAfter.getAsLong() > scanned) {
      scanned = resumesAfter.getAsLong();
      previous = scanned;
      return;
    }
    if (page.prunedThrough() > 0) {
      pass(new Gap(scanned, page.prunedThrough(), Gap.Cause.PRUNED));
    }
    entries.addAll(page.entries());
    scanned = page.scannedThrough();
  }

  private void take(List<Delivered> rows, int max) {
    while (!entries.isEmpty() && rows.size() < max) {
      IndexEntry entry = entries.element();
      if (isGone(entry)) {
        if (!rows.isEmpty()) {
          return;
        }
        pass(gapOf(entry, Math.max(previous, entry.first() - 1)));
        entries.remove();
        continue;
      }
      Optional<IndexEntry> message = Optional.of(entry);
      while (previous < entry.last() && rows.size() < max) {
        long position = Math.max(previous + 1, entry.first());
        rows.add(
            new Delivered(
                position,
                entry.hash(),
                entry.sizeBytes(),
                entry.receivedAt(),
                "",
                gapBefore(position),
                message,
                false));
        previous = position;
        isSkipping = false;
      }
      if (previous >= entry.last()) {
        entries.remove();
      }
    }
  }

  /** Damage shows only when the bytes are read, so it is looked for only in an accepted gap. */
  private boolean isGone(IndexEntry entry) {
    return isPruned(entry)
        || (entry.last() <= acceptedGap
            && reader
                .findStored(entry.hash())
                .or(() -> Backend.read(() -> index.copyOf(entry)))
                .isEmpty());
  }

  private boolean isPruned(IndexEntry entry) {
    return entry.sequence() < reader.firstSequence()
        && !Backend.read(() -> index.prunedAmong(List.of(entry))).isEmpty();
  }

  private Gap gapOf(IndexEntry entry, long after) {
    return new Gap(after, entry.last(), isPruned(entry) ? Gap.Cause.PRUNED : Gap.Cause.DAMAGED);
  }

  private void pass(Gap gap) {
    if (gap.through() > acceptedGap && !isSkipping) {
      throw tooOld(gap);
    }
    acceptedGap = Math.max(acceptedGap, gap.through());
    passed = Optional.of(passed.map(gap::span).orElse(gap));
  }

  private Optional<Gap> gapBefore(long position) {
    Optional<Gap> gap = withNotices(passed, position);
    passed = Optional.empty();
    return gap;
  }

  /** Widens a gap by those of the log between the last row and a position. */
  private Optional<Gap> withNotices(Optional<Gap> known, long position) {
    Optional<Gap> gap = known;
    if (position > previous + 1) {
      for (Gap notice : index.notices()) {
        if (previous < notice.through() && notice.through() < position) {
          gap = Optional.of(gap.map(notice::span).orElse(notice));
        }
      }
    }
    return gap;
  }

  private ApiException tooOld(Gap gap) {
    String detail =
        "cursor: %d (expected: >= %d); later messages %s, %safter=%d"
            .formatted(
                gap.after(),
                gap.through(),
                gap.cause() == Gap.Cause.PRUNED ? "were pruned" : "are damaged",
                remedy,
                gap.through());
    return onGap.apply(new ApiException(ErrorCode.CURSOR_TOO_OLD, detail, gap));
  }

  @Override
  public boolean sending(Delivered row) {
    return true;
  }

  /** A message without content is of no use, so this always throws. Any thread may call it. */
  @Override
  public void requireUndamaged(Delivered row) {
    Gap gap = gapOf(row.message().orElseThrow(), row.sequence() - 1);
    throw tooOld(row.gap().map(gap::span).orElse(gap));
  }

  @Override
  public void written(Delivered row) {
    written(row, "");
  }

  @Override
  public void written(Delivered row, String subscriber) {
    if (row.sequence() == row.message().orElseThrow().last()) {
      reader.handedOver(row, subscriber);
    }
  }

  @Override
  public void close() {}
}
