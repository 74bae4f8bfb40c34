package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.Backend;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.delivery.Bookmark;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies what named subscribers say about their rows: they acknowledge, release or extend them.
 */
public final class Acknowledgements {

  private final Backend backend;
  private final StoredSubscribers stored;
  private final LiveSubscribers live;

  public Acknowledgements(Backend backend, StoredSubscribers stored, LiveSubscribers live) {
    this.backend = backend;
    this.stored = stored;
    this.live = live;
  }

  /**
   * Acknowledges single rows of a shared subscriber. Rows that were not sent since the node's start
   * are ignored: they come again. So are those that a rewind {@linkplain Subscriber.Rewind#outdates
   * outdates}. Returns after the fsync.
   *
   * @return the cursor
   * @throws ApiException with BAD_PARAMETER if the open stream is not shared, BAD_SUBSCRIBER or
   *     NO_SUCH_SUBSCRIBER
   */
  public long acknowledge(String name, List<Long> sequences, OptionalLong rewoundAt) {
    Optional<SharedSubscription> shared = sharedFor(name, sequences);
    live.retriesOf(name).acknowledge(sequences);
    sequences.stream().max(Long::compare).ifPresent(newest -> awaitSaved(name, newest));
    Subscriber.Rewind rewind = live.rewindOf(name);
    List<Long> current = sequences.stream().filter(it -> !rewind.outdates(it, rewoundAt)).toList();
    OptionalLong saved = shared.map(rows -> rows.acknowledge(current)).orElse(OptionalLong.empty());
    return saved.orElseGet(() -> stored.require(name).acknowledged());
  }

  /**
   * Gives rows of a shared subscriber back, so that any worker gets them again after a delay. Their
   * worker has room for other rows at once. The delay does not survive a restart of the node.
   *
   * @return the number of released rows; those that no worker has are ignored
   * @throws ApiException with BAD_PARAMETER if the open stream is not shared or the delay is out of
   *     range, BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER
   */
  public int release(String name, List<Long> sequences, long delayMillis) {
    if (delayMillis < 0 || delayMillis > SharedSubscription.MAX_DELAY_MILLIS) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "delayMillis: %d (expected: 0..%d)"
              .formatted(delayMillis, SharedSubscription.MAX_DELAY_MILLIS));
    }
    Optional<SharedSubscription> shared = holderOf(name, sequences);
    Duration delay = Duration.ofMillis(delayMillis);
    return shared
        .map(
            rows -> rows.release(sequences, delay) + live.retriesOf(name).release(sequences, delay))
        .orElse(0);
  }

  /**
   * Gives the workers that have these rows their whole acknowledgement timeout again.
   *
   * @return the number of such rows
   * @throws ApiException as {@link #release}
   */
  public int extend(String name, List<Long> sequences) {
    return holderOf(name, sequences)
        .map(rows -> rows.extend(sequences) + live.retriesOf(name).extend(sequences))
        .orElse(0);
  }

  private Optional<SharedSubscription> holderOf(String name, List<Long> sequences) {
    if (sequences.isEmpty()) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER, "sequences: missing (expected: at least one)");
    }
    Optional<SharedSubscription> shared = sharedFor(name, sequences);
    if (shared.isEmpty()) {
      stored.require(name);
    }
    return shared;
  }

  /** Checks a request about single rows. Empty if no worker has joined since the node's start. */
  private Optional<SharedSubscription> sharedFor(String name, List<Long> sequences) {
    StoredSubscribers.requireName(name);
    if (sequences.size() > SharedSubscription.MAX) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "sequences: " + sequences.size() + " (expected: <= " + SharedSubscription.MAX + ")");
    }
    return live.sharedOrRefuse(
        name,
        () ->
            new ApiException(
                ErrorCode.BAD_PARAMETER,
                "sequences: '" + name + "' is not shared; acknowledge with 'sequence'"));
  }

  /**
   * Moves a cursor forward. Returns after the fsync. A row that a rewind {@linkplain
   * Subscriber.Rewind#outdates outdates} counts as not sent.
   *
   * @return the cursor, which never moves back
   * @throws ApiException with NOT_SENT if the sequence is beyond what was sent since the node's
   *     start, BAD_CURSOR, BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER
   */
  public long acknowledge(String name, long sequence, OptionalLong rewoundAt) {
    StoredSubscribers.requireName(name);
    if (sequence < 0) {
      throw new ApiException(
          ErrorCode.BAD_CURSOR, "sequence: " + sequence + " (expected: a whole number from 0)");
    }
    requireNotShared(name);
    live.retriesOf(name).acknowledge(List.of(sequence));
    Optional<LiveSubscribers.Live> before = live.find(name);
    Optional<Long> moved = before.flatMap(of -> advance(name, of, sequence, rewoundAt));
    if (moved.isEmpty()) {
      long kept =
          stored.find(name).orElseThrow(() -> StoredSubscribers.noSuch(name)).acknowledged();
      if (sequence > kept) {
        throw new ApiException(
            ErrorCode.NOT_SENT,
            "sequence: "
                + sequence
                + " (expected: at most the last one sent to '"
                + name
                + "' since the node's start or a rewind); subscribe to get it again");
      }
      return kept;
    }
    return Math.max(moved.get(), passWithheld(name, before.orElseThrow()));
  }

  /** Returns the cursor after the fsync; empty if the sequence counts as not sent. */
  private Optional<Long> advance(
      String name, LiveSubscribers.Live of, long sequence, OptionalLong rewoundAt) {
    Map<Subscriber, Bookmark> bookmark =
        live.readsTopics(name) ? stored.secureCursor(name, sequence) : Map.of();
    Optional<Long> cursor =
        live.advance(name, of, sequence, rewoundAt, bookmark)
            .map(it -> backend.await(it).orElseThrow(() -> StoredSubscribers.noSuch(name)));
    cursor.ifPresent(it -> live.advanced(of, it));
    return cursor;
  }

  /**
   * Notes that a reader has learned of a gap that no row follows yet, so that its cursor may pass
   * the withheld rows to which the gap belongs. It changes nothing for any other gap.
   *
   * @return the cursor
   * @throws ApiException with BAD_SUBSCRIBER or NO_SUCH_SUBSCRIBER
   */
  public long confirmGap(String name, long through) {
    live.shared(name).ifPresent(rows -> rows.confirmGap(through));
    live.find(name).ifPresent(of -> live.onGapConfirmed(of, through));
    passWithheld(name);
    return stored.require(name).acknowledged();
  }

  /** Moves the cursor of an exclusive subscriber past the withheld rows that it may pass. */
  void passWithheld(String name) {
    live.find(name).ifPresent(of -> passWithheld(name, of));
  }

  /**
   * Expired messages are counted here, because the cursor passes each position once.
   *
   * @return the new cursor, or 0
   */
  private long passWithheld(String name, LiveSubscribers.Live of) {
    Optional<WithheldRuns.Passed> passed = live.takePassable(of);
    Optional<Long> cursor =
        passed.flatMap(it -> advance(name, of, it.cursor(), OptionalLong.empty()));
    if (cursor.isPresent() && passed.get().expired() > 0) {
      backend.await(
          Backend.write(backend.store().subscribers().countExpired(name, passed.get().expired())));
    }
    return cursor.orElse(0L);
  }

  private void awaitSaved(String name, long position) {
    if (live.readsTopics(name)) {
      stored.awaitSaved(position);
    }
  }

  private void requireNotShared(String name) {
    if (live.isShared(name)) {
      throw new ApiException(
          ErrorCode.BAD_PARAMETER,
          "sequence: '" + name + "' is shared; acknowledge single ones with 'sequences'");
    }
  }
}
