package dev.sorcha.peer.core.history.reading;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.function.ToLongFunction;

/** Measures how far a {@link LogRead} has come, for {@link ReadProgress} to report. */
final class ReadMeter {

  private final PeerId peer;
  private final Collection<ReadPage> pages;
  private final ToLongFunction<Announcement> arrivedBytes;
  private final Instant startedAt;

  private long listed;
  private long unlisted;
  private long fetched;
  private long fetchedBytes;

  /** The bytes that this node lacked of each page when it was checked. */
  private long lackedBytes;

  /** Pages take much of a thin line, so the rate of bodies is measured from the last one. */
  private Instant listedAt;

  private long bytesBeforeListed;
  private Instant lastBodyAt;

  /**
   * @param pages a live view of the read's open pages
   * @param arrivedBytes how much of a large body has arrived
   */
  ReadMeter(
      PeerId peer,
      Collection<ReadPage> pages,
      ToLongFunction<Announcement> arrivedBytes,
      Instant now) {
    this.peer = peer;
    this.pages = pages;
    this.arrivedBytes = arrivedBytes;
    this.startedAt = now;
    this.listedAt = now;
    this.lastBodyAt = now;
  }

  /** A page has arrived, and is not among the open ones yet. */
  void onListed(Frame.History.Page page, boolean isLast, Instant now) {
    listed += page.old().size() + page.recent().size();
    unlisted = isLast ? 0 : Math.max(0, page.end() - page.next());
    if (isLast) {
      listedAt = now;
      lastBodyAt = now;
      bytesBeforeListed = lackedBytes - pendingBytes(arrivedBytes);
    }
  }

  void onRetried(ReadPage page) {
    listed += page.records();
  }

  void onChecked(ReadPage page) {
    lackedBytes += page.pendingBytes(arrivedBytes);
  }

  void onDropped(ReadPage page) {
    lackedBytes -= page.pendingBytes(arrivedBytes);
    listed -= page.pending();
  }

  void onFetched(long sizeBytes) {
    fetched++;
    fetchedBytes += sizeBytes;
  }

  void onStored(Instant now) {
    lastBodyAt = now;
  }

  long fetched() {
    return fetched;
  }

  long fetchedBytes() {
    return fetchedBytes;
  }

  /** The records that are compared or fetched. */
  long done() {
    return listed - ReadPage.pendingIn(pages);
  }

  /** The records that are yet to be compared or fetched. */
  long remaining() {
    return unlisted + ReadPage.pendingIn(pages);
  }

  /** Returns the progress of a read that has or has not listed the log to its end. */
  NodeStatus.Backlog backlog(boolean isAtEnd, Instant now) {
    long pendingBytes = pendingBytes(arrivedBytes);
    // The parts of a large body count as they arrive.
    Instant measuredAt = pendingBytes < pendingBytes(_ -> 0) ? now : lastBodyAt;
    return new NodeStatus.Backlog(
        peer,
        done(),
        remaining(),
        Duration.between(startedAt, now),
        Math.max(0, lackedBytes - pendingBytes),
        pendingBytes,
        !isAtEnd || !pages.stream().allMatch(ReadPage::isChecked),
        new NodeStatus.Backlog.Rate(
            Math.max(0, lackedBytes - pendingBytes - bytesBeforeListed),
            Duration.between(listedAt, measuredAt),
            Duration.between(measuredAt, now)));
  }

  private long pendingBytes(ToLongFunction<Announcement> arrived) {
    return pages.stream().mapToLong(it -> it.pendingBytes(arrived)).sum();
  }
}
