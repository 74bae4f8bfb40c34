package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.context.TopicContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Resumes this node's paused tables. It compares them in rounds with the members that receive them,
 * one table at a time. Only the worker's thread uses it.
 *
 * <p>Invariant: a member is recorded as compared only if the file has applied all that this member
 * had. That stays true until the next restore, because a paused table gets no new messages.
 */
final class ValueResumer {

  /** The pause between two rounds grows by a quarter, up to its limit. */
  private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private record Open(String topic, CompletableFuture<Map<PeerId, Boolean>> results) {}

  private final Topics topics;
  private final TopicContext context;
  private final ValueFile file;
  private final ValueStatus status;
  private final Runnable wake;
  private final Queue<String> due = new ArrayDeque<>();
  private Optional<Open> open = Optional.empty();
  private long pause = MIN_PAUSE.toNanos();
  private long roundAt;

  ValueResumer(Topics topics, ValueFile file, ValueStatus status, Runnable wake) {
    this.topics = topics;
    this.context = topics.context();
    this.file = file;
    this.status = status;
    this.wake = wake;
    this.roundAt = context.nanos().getAsLong();
  }

  boolean hasResults() {
    return open.filter(it -> it.results().isDone()).isPresent();
  }

  /**
   * Takes one turn, and returns the nanoseconds until the next one is due.
   *
   * @param takesResults whether it had results before the follower last reached the index's end
   */
  long work(ValueFollower follower, List<String> paused, boolean takesResults)
      throws StoreException {
    if (takesResults) {
      Open ended = open.orElseThrow();
      open = Optional.empty();
      record(follower, ended.topic(), ended.results().resultNow());
    }
    long now = context.nanos().getAsLong();
    if (open.isEmpty() && due.isEmpty() && !paused.isEmpty() && now - roundAt >= 0) {
      due.addAll(paused);
      roundAt = now + pause;
      pause = Math.min(pause + pause / 4, MAX_PAUSE.toNanos());
    }
    while (open.isEmpty() && !due.isEmpty()) {
      String topic = due.remove();
      List<PeerId> awaited = resumeUnlessAwaited(follower, topic);
      if (!awaited.isEmpty()) {
        status.onAwaiting(topic, awaited, Optional.empty());
        var results = topics.compareOwn(topic, awaited, own(follower, topic).confirmedAt());
        open = Optional.of(new Open(topic, results));
        var _ = results.thenRun(wake);
      }
    }
    return open.isPresent() || paused.isEmpty() ? Long.MAX_VALUE : Math.max(0, roundAt - now);
  }

  private void record(ValueFollower follower, String topic, Map<PeerId, Boolean> results)
      throws StoreException {
    if (results.containsValue(true)) {
      file.change(rows -> {
        for (Map.Entry<PeerId, Boolean> result : results.entrySet()) {
          if (result.getValue()) {
            rows.addCompared(topic, result.getKey());
          }
        }
        return true;
      });
    }
    List<PeerId> awaited = resumeUnlessAwaited(follower, topic);
    if (!awaited.isEmpty()) {
      List<PeerId> ahead = awaited.stream().filter(results::containsKey).toList();
      status.onAwaiting(topic, awaited, Optional.of(ahead));
    }
  }

  /** Returns the members for which a table waits; none if it has resumed, or cannot do so. */
  private List<PeerId> resumeUnlessAwaited(ValueFollower follower, String topic)
      throws StoreException {
    Table table = own(follower, topic);
    Optional<List<PeerId>> receivers = context.neighbours().receiversOf(topic);
    if (receivers.isPresent() && ValueRule.mayResume(table, context.signer().id())) {
      List<PeerId> awaited = file.query(rows -> rows.uncompared(topic, receivers.get()));
      if (!awaited.isEmpty()) {
        return awaited;
      }
      follower.claim(table);
      follower.commit();
    }
    status.onAwaitingNobody(topic);
    return List.of();
  }

  private Table own(ValueFollower follower, String topic) throws StoreException {
    return follower.table(new TableId(topic, context.ownId()));
  }
}
