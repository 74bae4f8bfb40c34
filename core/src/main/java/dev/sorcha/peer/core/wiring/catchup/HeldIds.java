package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Held;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.history.HistoryConfig;
import dev.sorcha.peer.core.model.Times;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives reconciliation access to gossip's set of known IDs, in the order of their arrival.
 *
 * <p>An archive node offers only recent ones, as if it had pruned the others: peers that keep an
 * hour would otherwise fetch years. Nodes that want those ask for them (see {@code core.history}).
 *
 * <p>A node offers only the newest two fifths of the IDs that its store remembers, and tells its
 * peers when the newest half began. A peer may have fetched a transaction two fifths later than
 * this node, and so takes it for that much younger. The last tenth is the reserve for what this
 * node forgets while it catches up.
 */
final class HeldIds implements Held {

  /** Marks per {@link HistoryConfig#recent}. */
  private static final int MARKS = 60;

  private final Gossip gossip;

  private final ArrivalTimes times;
  private final boolean ages;
  private final Duration recent;
  private final ArrayDeque<Mark> marks = new ArrayDeque<>();

  /** The time of the oldest ID on disk at the start, if the store had forgotten older ones. */
  private Optional<Instant> storedSince = Optional.empty();

  /** The end of the set at this moment. */
  private record Mark(long end, Instant at) {}

  HeldIds(Gossip gossip, int capacity, HistoryConfig config) {

    this.times = new ArrivalTimes(capacity);
    this.gossip = gossip;
    this.ages = config.serves();
    this.recent = config.recent();
  }

  /** Begins after a restart. */
  void onStarted(StoredState.History stored, Instant now) {
    gossip.seen().offerFrom(gossip.seen().first() + stored.old());
    storedSince = stored.remembersSince();
    long previous = gossip.seen().first() - 1;
    OptionalInstant previousAt = OptionalInstant.NONE;
    for (StoredState.Arrival sample : stored.arrivals()) {
      long position = gossip.seen().numberOf(sample.id());
      if (position > previous) {
        times.add(
            position + 1,
            position == previous + 1 ? sample.at() : previousAt.orEpoch(),
            sample.at());
        previous = position;
        previousAt = OptionalInstant.of(sample.at());
      }
    }
    times.add(end(), previousAt.orEpoch(), now);
  }

  /** Lets IDs grow old. */
  void onTime(Instant now) {
    times.add(end(), now, now);
    times.forgetBefore(first());
    if (!ages) {
      return;
    }
    if (marks.isEmpty() || !marks.getLast().at().plus(recent.dividedBy(MARKS)).isAfter(now)) {
      marks.addLast(new Mark(gossip.seen().end(), now));
    }
    while (!marks.getFirst().at().plus(recent).isAfter(now)) {
      gossip.seen().offerFrom(Math.max(gossip.seen().offeredFrom(), marks.removeFirst().end()));
    }
  }

  /** Whether reconciliation offers a transaction. */
  boolean isOffered(TxId id) {
    long number = gossip.seen().numberOf(id);
    return number >= gossip.seen().offeredFrom() && gossip.seen().numbered(number).isPresent();
  }

  @Override
  public long first() {
    return gossip.seen().first();
  }

  @Override
  public long offeredFrom() {
    return gossip.seen().offeredFrom();
  }

  @Override
  public Optional<Instant> remembersSince() {
    long from = rememberedFrom();
    return from > first()
        ? Optional.of(times.earliestFrom(from))
        : storedSince.map(since -> Times.earlier(since, earliestArrival()));
  }

  private long rememberedFrom() {
    return end() - gossip.seen().maxRemembered();
  }

  @Override
  public List<TxId> remembered(int limit) {
    long from = Math.max(first(), rememberedFrom());
    long count = Math.min(limit, end() - from);
    List<TxId> samples = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      samples.add(gossip.seen().idAt(from + i * (end() - 1 - from) / Math.max(1, count - 1)));
    }
    return samples;
  }

  @Override
  public long positionOf(TxId id) {
    return gossip.seen().numberOf(id);
  }

  @Override
  public Instant earliestArrival() {
    return times.earliestFrom(first());
  }

  @Override
  public long firstSince(Instant time) {
    return times.firstSince(time);
  }

  @Override
  public long end() {
    return gossip.seen().end();
  }

  @Override
  public Optional<Announcement> at(long position) {
    return gossip.seen().numbered(position);
  }

  @Override
  public boolean holds(TxId id) {
    return gossip.holdings().isSeen(id);
  }
}
