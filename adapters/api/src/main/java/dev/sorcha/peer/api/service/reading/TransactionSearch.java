package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.SharedSlots;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.base.facts.SharedLimit;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Searches the stored transactions that are no envelopes, from the newest back and in steps of
 * limited time. Of a body above 1 MiB, it reads only that much.
 */
public final class TransactionSearch {

  /** Searches share the disk with deliveries, so only a few run at once. */
  private static final SharedLimit RUNNING = new SharedLimit(2, 1, 1);

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /** The number of sequences that one query covers. */
  private static final int WINDOW = 256;

  private final SharedSlots running = new SharedSlots(RUNNING);
  private final DeliveryReader reader;
  private final MessageReader messages;
  private final Duration stepTime;

  public TransactionSearch(DeliveryReader reader, MessageReader messages, Duration stepTime) {
    this.reader = reader;
    this.messages = messages;
    this.stepTime = stepTime;
  }

  /**
   * Searches the transactions before a sequence.
   *
   * @throws ApiException with BUSY
   */
  public MessageSearch.Step<Delivered> step(
      ShareOwner caller, SearchTerm term, long before, int limit) throws InterruptedException {
    if (!running.tryAcquire(caller, MAX_WAIT)) {
      throw new ApiException(ErrorCode.BUSY, "other searches are running; try again in a moment");
    }
    try {
      return search(term, Math.min(before - 1, reader.lastSequence()), limit);
    } finally {
      running.release(caller);
    }
  }

  private MessageSearch.Step<Delivered> search(SearchTerm term, long newest, int limit) {
    long deadline = System.nanoTime() + stepTime.toNanos();
    List<Delivered> matches = new ArrayList<>();
    for (long through = newest; hasAny(0, through); ) {
      long after = Math.max(0, through - WINDOW);
      for (Delivered row : reader.list(after, 0, (int) (through - after)).reversed()) {
        if (row.sequence() > through) {
          continue;
        }
        if (!messages.isEnvelope(row) && (term.names(row.id()) || term.isIn(textOf(row)))) {
          // The match beyond the limit shows that the next page is not empty.
          if (matches.size() == limit) {
            return new MessageSearch.Step<>(matches, OptionalLong.of(row.sequence() + 1));
          }
          matches.add(row);
        }
        if (System.nanoTime() - deadline >= 0) {
          return new MessageSearch.Step<>(matches, OptionalLong.of(row.sequence()));
        }
      }
      through = skipUnused(after);
    }
    return new MessageSearch.Step<>(matches, OptionalLong.empty());
  }

  /** Pruning and restores leave long runs of sequences without a row. */
  private long skipUnused(long through) {
    long skipped = 0;
    for (long span = WINDOW; span < through && !hasAny(through - span, through); span *= 2) {
      skipped = span;
    }
    return through - skipped;
  }

  private boolean hasAny(long after, long through) {
    return reader.list(after, 0, 1).stream().anyMatch(row -> row.sequence() <= through);
  }

  private String textOf(Delivered row) {
    Optional<byte[]> start =
        row.sizeBytes() > Frame.MAX_WHOLE
            ? reader.storedParts(row.id()).map(parts -> parts.first(Frame.MAX_WHOLE))
            : reader.findStored(row.id()).map(Transaction::bytes);
    return start.map(bytes -> new String(bytes, StandardCharsets.UTF_8)).orElse("");
  }
}
