package dev.sorcha.peer.api.service.admin;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.base.facts.Contents;
import dev.sorcha.peer.base.facts.SubmissionStats;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.index.EnvelopeCount;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Translates the core's numbers of transactions into messages. A status is needed most when the
 * node is in trouble, so a count that is large, slow or failing is left out.
 */
public final class ContentCounter {

  private static final int MAX_OUTBOX_ENTRIES = 1_000;
  private static final int MAX_UNREAD_TRANSACTIONS = 100_000;
  private static final int MAX_OPEN_COUNTS = 4;
  private static final Duration TIMEOUT = Duration.ofMillis(250);

  private final Backend backend;
  private final Topics topics;
  private final Semaphore openCounts = new Semaphore(MAX_OPEN_COUNTS);

  public ContentCounter(Backend backend, Topics topics) {
    this.backend = backend;
    this.topics = topics;
  }

  /** Describes the transactions that this node has accepted since its start. */
  public Contents accepted(SubmissionStats submissions) {
    return topics.published().among(submissions.accepted());
  }

  /** Describes the outbox; empty if it was not counted. */
  public Optional<Contents> waiting(NodeStatus.Queue queue) {
    if (queue.waiting() == 0) {
      return Optional.of(Contents.NONE);
    }
    if (queue.waiting() > MAX_OUTBOX_ENTRIES) {
      return Optional.empty();
    }
    if (topics.lastPosition() == 0) {
      return Optional.of(new Contents(0, queue.waiting()));
    }
    // An outbox that has emptied in the meantime would contradict the rest of the status.
    return attempt(this::countOutbox).filter(contents -> !contents.equals(Contents.NONE));
  }

  private CompletableFuture<Contents> countOutbox() {
    CompletableFuture<Report.Waiting> outbox =
        backend.ask(replyTo -> new Input.OutboxAsked(0, MAX_OUTBOX_ENTRIES, replyTo));
    return outbox.thenCompose(page ->
        topics
            .countAt(page.rows().stream().map(Report.WaitingRow::sequence).toList())
            .thenApply(count -> count.among(page.queue().waiting())));
  }

  /**
   * Describes what members have yet to read of this node's log, and omits those that were not
   * counted.
   *
   * @param cursors the sequence up to which each member has read
   */
  public Map<PeerId, Contents> unread(List<Facts.Unread> members, Map<PeerId, Long> cursors) {
    Map<Facts.Unread, Long> countable = new HashMap<>();
    for (Facts.Unread unread : members) {
      Long cursor = cursors.get(unread.member());
      // The index no longer knows how many messages the pruned transactions held.
      boolean isRetained = unread.retentionShare() < 1;
      if (cursor != null
          && !unread.isLeaf()
          && isRetained
          && unread.transactions() <= MAX_UNREAD_TRANSACTIONS) {
        countable.put(unread, cursor);
      }
    }
    if (countable.isEmpty()) {
      return Map.of();
    }
    Map<Long, EnvelopeCount> counts =
        attempt(() -> topics.countAfter(countable.values())).orElse(Map.of());
    Map<PeerId, Contents> contents = new HashMap<>();
    countable.forEach((unread, cursor) -> {
      EnvelopeCount count = counts.get(cursor);
      if (count != null) {
        contents.put(unread.member(), count.among(unread.transactions()));
      }
    });
    return Collections.unmodifiableMap(contents);
  }

  private <T> Optional<T> attempt(Supplier<CompletableFuture<T>> count) {
    if (!openCounts.tryAcquire()) {
      return Optional.empty();
    }
    CompletableFuture<Optional<T>> result =
        count
            .get()
            .handle((value, _) -> {
              openCounts.release();
              return Optional.ofNullable(value);
            });
    try {
      // A timeout cancels the future, and a cancelled original would never release its permit.
      return backend.await(result.copy(), TIMEOUT.toNanos());
    } catch (ApiException slow) {
      return Optional.empty();
    }
  }
}
