package dev.sorcha.peer.node.api.service;

import dev.sorcha.peer.node.topics.index.IndexEntry;
import dev.sorcha.peer.node.topics.index.MessageSelection;
import dev.sorcha.peer.node.topics.index.TopicIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Searches the stored messages from the newest back. Content has no index, so a search proceeds in
 * steps of limited time.
 */
public final class MessageSearch {

  /** Searches share the disk with deliveries, so only a few run at once. */
  private static final int MAX_RUNNING = 2;

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final Semaphore running = new Semaphore(MAX_RUNNING, true);
  private final MessageReader reader;
  private final Duration stepTime;

  /**
   * The matches of one step, newest first.
   *
   * @param next the position before which the search continues; empty if it is complete
   */
  public record Step<T>(List<T> matches, OptionalLong next) {}

  public MessageSearch(MessageReader reader, Duration stepTime) {
    this.reader = reader;
    this.stepTime = stepTime;
  }

  /**
   * Searches the messages before a position.
   *
   * @param describe takes what the caller needs of a match, so that its envelope can leave memory
   * @throws ApiException with BUSY or BAD_PARAMETER
   */
  public <T> Step<T> step(
      MessageSelection selection,
      SearchTerm term,
      long before,
      int limit,
      Function<OpenedMessage, T> describe)
      throws InterruptedException {
    reader.requireKnownSigners(selection);
    TopicIndex index = reader.index();
    if (!running.tryAcquire(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new ApiException(ErrorCode.BUSY, "other searches are running; try again in a moment");
    }
    try (MessageOpener opener = reader.opener()) {
      long deadline = System.nanoTime() + stepTime.toNanos();
      List<T> matches = new ArrayList<>();
      for (long unread = before - 1; unread > 0; ) {
        long through = unread;
        TopicIndex.OlderPage page = Backend.read(() -> index.readBack(selection, through));
        for (IndexEntry entry : stored(index, page.entries())) {
          for (long position = Math.min(through, entry.last());
              position >= entry.first();
              position--) {
            var message = opener.openStored(entry, position);
            LargeEnvelope.unlessGone(() -> message.filter(term::matches).map(describe))
                .ifPresent(matches::add);
            if (matches.size() == limit || System.nanoTime() - deadline >= 0) {
              return endingAt(position, matches);
            }
          }
        }
        unread = page.unreadThrough();
        if (System.nanoTime() - deadline >= 0) {
          return endingAt(unread + 1, matches);
        }
      }
      return new Step<>(matches, OptionalLong.empty());
    } finally {
      running.release();
    }
  }

  private static List<IndexEntry> stored(TopicIndex index, List<IndexEntry> entries) {
    List<IndexEntry> pruned = Backend.read(() -> index.prunedAmong(entries));
    return entries.stream().filter(entry -> !pruned.contains(entry)).toList();
  }

  private static <T> Step<T> endingAt(long position, List<T> matches) {
    return new Step<>(matches, position > 1 ? OptionalLong.of(position) : OptionalLong.empty());
  }
}
