package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedSlots;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Searches the stored messages from the newest back. Content has no index, so a search proceeds in
 * steps of limited time.
 */
public final class MessageSearch {

  /** Searches share the disk with deliveries, so only a few run at once. */
  private static final SharedLimit RUNNING = new SharedLimit(2, 1, 1);

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final SharedSlots running = new SharedSlots(RUNNING);
  private final MessageReader reader;
  private final Duration stepTime;
  private final LongSupplier nanos;

  /**
   * The matches of one step, newest first.
   *
   * @param next the position before which the search continues; empty if it is complete
   */
  public record Step<T>(List<T> matches, OptionalLong next) {}

  public MessageSearch(MessageReader reader, Duration stepTime) {
    this(reader, stepTime, System::nanoTime);
  }

  MessageSearch(MessageReader reader, Duration stepTime, LongSupplier nanos) {
    this.reader = reader;
    this.stepTime = stepTime;
    this.nanos = nanos;
  }

  /**
   * Searches the messages before a position. If the time ends within a message, that message is
   * left to the next step, unless it is the first one.
   *
   * @param describe takes what the caller needs of a match, so that its envelope can leave memory
   * @throws ApiException with BUSY or BAD_PARAMETER
   */
  public <T> Step<T> step(
      ShareOwner caller,
      MessageSelection selection,
      SearchTerm term,
      long before,
      int limit,
      Function<OpenedMessage, T> describe)
      throws InterruptedException {
    reader.requireKnownSigners(selection);
    TopicIndex index = reader.index();
    if (!running.tryAcquire(caller, MAX_WAIT)) {
      throw new ApiException(ErrorCode.BUSY, "other searches are running; try again in a moment");
    }
    try (MessageOpener opener = reader.opener()) {
      long deadline = nanos.getAsLong() + stepTime.toNanos();
      BooleanSupplier isOver = () -> nanos.getAsLong() - deadline >= 0;
      BooleanSupplier givesUp = () -> false;
      List<T> matches = new ArrayList<>();
      for (long unread = before - 1; unread > 0; ) {
        long through = unread;
        TopicIndex.OlderPage page = Backend.read(() -> index.readBack(selection, through));
        for (IndexEntry entry : stored(index, page.entries())) {
          for (long position = Math.min(through, entry.last());
              position >= entry.first();
              position--) {
            Optional<OpenedMessage> message = opener.openStored(entry, position);
            SearchTerm.Result result = test(term, message, givesUp);
            if (result == SearchTerm.Result.UNFINISHED) {
              return endingAt(position + 1, matches);
            }
            if (result == SearchTerm.Result.MATCH) {
              LargeEnvelope.unlessGone(() -> message.map(describe)).ifPresent(matches::add);
            }
            givesUp = isOver;
            if (matches.size() == limit || isOver.getAsBoolean()) {
              return endingAt(position, matches);
            }
          }
        }
        unread = page.unreadThrough();
        if (isOver.getAsBoolean()) {
          return endingAt(unread + 1, matches);
        }
      }
      return new Step<>(matches, OptionalLong.empty());
    } finally {
      running.release(caller);
    }
  }

  /** A message whose bytes are gone does not match. */
  private static SearchTerm.Result test(
      SearchTerm term, Optional<OpenedMessage> message, BooleanSupplier givesUp) {
    return LargeEnvelope.unlessGone(() -> message.map(it -> term.test(it, givesUp)))
        .orElse(SearchTerm.Result.NO_MATCH);
  }

  private static List<IndexEntry> stored(TopicIndex index, List<IndexEntry> entries) {
    List<IndexEntry> pruned = Backend.read(() -> index.prunedAmong(entries));
    return entries.stream().filter(entry -> !pruned.contains(entry)).toList();
  }

  private static <T> Step<T> endingAt(long position, List<T> matches) {
    return new Step<>(matches, position > 1 ? OptionalLong.of(position) : OptionalLong.empty());
  }
}
