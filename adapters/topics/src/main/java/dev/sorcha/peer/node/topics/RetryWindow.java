package dev.sorcha.peer.node.topics;

import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.index.TopicIndex;
import dev.sorcha.peer.node.topics.order.RequestMark;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The latest requests that had an ID, so that a retry gets the first result. One thread uses it.
 */
final class RetryWindow {

  static final Duration DURATION = Duration.ofMinutes(10);

  /** About 10 MB. */
  static final int MAX_REQUESTS = 65_536;

  private record Known(int checksum, PublishResult.Published result, long nanos) {}

  /** The oldest first. */
  private final LinkedHashMap<UUID, Known> requests = new LinkedHashMap<>();

  /** Recovers the window of earlier runs. Time without a process does not count. */
  void load(TopicIndex index, long nanos) throws StoreException {
    AtomicLong newest = new AtomicLong(Long.MIN_VALUE);
    index.readOwn(entry -> {
      long since = newest.accumulateAndGet(entry.receivedAt(), Math::max) - DURATION.toMillis();
      if (entry.receivedAt() < since) {
        return false;
      }
      long number = entry.firstNumber();
      for (RequestMark mark : entry.requests()) {
        if (mark.hasKey() && !requests.containsKey(mark.key())) {
          var result =
              new PublishResult.Published(entry.hash(), entry.epoch(), number, mark.count(), true);
          requests.putFirst(mark.key(), new Known(mark.checksum(), result, nanos));
        }
        number += mark.count();
      }
      return requests.size() < MAX_REQUESTS;
    });
  }

  void add(RequestMark mark, PublishResult.Published first, long nanos) {
    if (mark.hasKey()) {
      var again =
          new PublishResult.Published(
              first.envelope(), first.epoch(), first.firstNumber(), first.count(), true);
      requests.putLast(mark.key(), new Known(mark.checksum(), again, nanos));
    }
  }

  /** Returns the response to a request whose ID is known. */
  Optional<PublishResult> find(RequestMark mark) {
    return Optional.ofNullable(requests.get(mark.key()))
        .map(it -> it.checksum() == mark.checksum() ? it.result() : new PublishResult.IdReused());
  }

  void expire(long nanos) {
    while (!requests.isEmpty()
        && (requests.size() > MAX_REQUESTS
            || nanos - requests.firstEntry().getValue().nanos() > DURATION.toNanos())) {
      requests.pollFirstEntry();
    }
  }

  int size() {
    return requests.size();
  }
}
