package dev.sorcha.peer.api.service;

import dev.sorcha.peer.api.service.reading.BodyPrefetcher;
import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.api.service.reading.DeliveryReader;
import dev.sorcha.peer.api.service.reading.Feed;
import dev.sorcha.peer.api.service.subscribers.Acknowledgements;
import dev.sorcha.peer.api.service.subscribers.LiveSubscribers;
import dev.sorcha.peer.api.service.subscribers.StoredSubscribers;
import dev.sorcha.peer.api.service.subscribers.Subscriptions;
import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.ShareOwner;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.topics.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Reads a node's deliveries through the feeds that serve the streams of both APIs. */
public final class FeedReader {
  /** A feed looks for rows once within any positive time. */
  private static final Duration ONE_LOOK = Duration.ofNanos(1);

  private final DeliveryReader reader;
  private final StoredSubscribers subscribers;
  private final Subscriptions subscriptions;
  private final Acknowledgements acknowledgements;
  private final Listener listener;
  private @Nullable Feed feed;

  /** Receives what a stream would send to an application. */
  public interface Listener {
    /** A delivery, with its bytes unless neither the node nor a linked peer has them. */
    void delivered(Delivered row, Optional<byte[]> body);

    /** The node has named a place at which transactions are or may be missing. */
    void gap(Gap gap);

    /** The node has refused the cursor in a way from which the application cannot continue. */
    void refused(String problem);
  }

  public FeedReader(Backend backend, Topics topics, Listener listener) {
    this.reader = new DeliveryReader(backend, ApiCallObserver.NOBODY);
    this.subscribers = new StoredSubscribers(backend, reader, topics, (_, _) -> {}, List::of);
    var live = new LiveSubscribers(backend);
    this.subscriptions = new Subscriptions(backend, reader, subscribers, live);
    this.acknowledgements = new Acknowledgements(backend, subscribers, live);
    this.listener = listener;
  }

  /**
   * Reads the next rows after an application's own cursor.
   *
   * @return the next cursor
   */
  public long readAfter(long cursor) {
    try (Feed once = reader.feed(cursor)) {
      return read(once).orElse(cursor);
    } catch (ApiException refusal) {
      refusal.gap().ifPresentOrElse(listener::gap, () -> report(refusal));
      return refusal.gap().map(Gap::through).orElse(cursor);
    }
  }

  /**
   * Reads the next rows of a named subscriber, and resumes it if it is suspended.
   *
   * @return the last sequence that was read, if any
   */
  public OptionalLong readAs(String name) {
    try {
      feed =
          feed == null
              ? subscriptions.begin(ShareOwner.EMBEDDED, name, OptionalLong.empty())
              : feed;
      return read(feed);
    } catch (ApiException refusal) {
      hangUp();
      if (refusal.code() == ErrorCode.SUBSCRIBER_SUSPENDED) {
        listener.gap(refusal.gap().orElseThrow());
        resume(name);
      } else {
        report(refusal);
      }
      return OptionalLong.empty();
    }
  }

  private void resume(String name) {
    try {
      subscribers.resume(name);
    } catch (ApiException refusal) {
      report(refusal);
    }
  }

  /** Acknowledges a sequence and returns whether the node has confirmed that. */
  public boolean acknowledge(String name, long sequence) {
    try {
      return acknowledgements.acknowledge(name, sequence, OptionalLong.empty()) >= sequence;
    } catch (ApiException refusal) {
      report(refusal);
      return false;
    }
  }

  /** Ends the stream of the named subscriber. */
  public void hangUp() {
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }

  private OptionalLong read(Feed from) {
    List<Delivered> rows;
    try {
      rows = from.next(ONE_LOOK);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    BodyPrefetcher bodies = new BodyPrefetcher(reader, rows);
    for (int i = 0; i < rows.size(); i++) {
      Delivered row = rows.get(i);
      Optional<Transaction> body = bodies.of(i);
      from.sending(row);
      row.gap().ifPresent(listener::gap);
      listener.delivered(row, body.map(Transaction::bytes));
    }
    return rows.isEmpty() ? OptionalLong.empty() : OptionalLong.of(rows.getLast().sequence());
  }

  /** An application tries again after BUSY. */
  private void report(ApiException refusal) {
    if (refusal.code() != ErrorCode.BUSY) {
      listener.refused(refusal.code() + ": " + refusal.detail());
    }
  }
}
