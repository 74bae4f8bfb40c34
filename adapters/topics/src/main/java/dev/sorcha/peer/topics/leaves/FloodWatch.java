package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.LogPages;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.OriginTotals;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Slows a leaf down while it fills half of the space, and pruning nears another origin's message
 * that a subscriber here has not read. Absent members do not count, because one absent shop would
 * make everything unread. It runs once a tick on the indexer's thread.
 */
public final class FloodWatch {
  private static final double FLOODING_SHARE = 0.5;

  /** Pruning nears a message once this share of the space is taken by what has followed it. */
  private static final double NEAR_SHARE = 0.8;

  /**
   * What each hub still takes in a day, so that three hubs leave the message alone for that long.
   */
  private static final double DAILY_SHARE = 0.05;

  /** A subscriber that stays away must not stop a leaf for good. */
  private static final Duration MAX_DURATION = Duration.ofDays(1);

  /** A hub's pace counts a smaller envelope as this size. */
  private static final int MIN_ENVELOPE_BYTES = 1_024;

  /** The pages of the leaf's own unread messages that one tick passes. */
  private static final int MAX_PAGES = 32;

  /** A subscriber that was at a cursor has only the leaf's messages up to a position. */
  private record Passed(long cursor, long through) {}

  private final TopicContext context;
  private final TopicIndex index;
  private final LeafReaders readers;
  private Optional<PeerId> flooding = Optional.empty();

  /** By the names of the present subscribers. */
  private Map<String, Passed> passed = new HashMap<>();

  private OptionalLong slowedSince = OptionalLong.empty();
  private long reportAt;

  public FloodWatch(TopicContext context, TopicIndex index, LeafReaders readers) {
    this.context = context;
    this.index = index;
    this.readers = readers;
  }

  public void onTick(Map<PeerId, OriginTotals.Total> totals) throws StoreException {
    Optional<Input.LeafFloods> flood = findFlood(totals);
    if (!flood.map(Input.LeafFloods::leaf).equals(flooding)) {
      flooding = flood.map(Input.LeafFloods::leaf);
      passed.clear();
      slowedSince = OptionalLong.empty();
    }
    if (flood.isEmpty() || !threatensUnread(flood.get().leaf())) {
      slowedSince = OptionalLong.empty();
      return;
    }
    long now = context.nanos().getAsLong();
    if (slowedSince.isEmpty()) {
      slowedSince = OptionalLong.of(now);
      reportAt = now;
    }
    if (now - slowedSince.getAsLong() < MAX_DURATION.toNanos() && now - reportAt >= 0) {
      reportAt = now + Input.LeafFloods.INTERVAL.toNanos();
      readers.report(flood.get());
    }
  }

  private Optional<Input.LeafFloods> findFlood(Map<PeerId, OriginTotals.Total> totals) {
    if (readers.rightsOf(context.ownId()).isPresent()) {
      return Optional.empty();
    }
    for (Map.Entry<PeerId, OriginTotals.Total> leader : OriginTotals.leadersOf(totals)) {
      OriginTotals.Total total = leader.getValue();
      double share =
          context.store().retentionShare(new LogPages.Tail(total.envelopes(), total.bytes()));
      if (share >= FLOODING_SHARE && readers.rightsOf(leader.getKey()).isPresent()) {
        double space = Math.max(total.bytes(), total.envelopes() * MIN_ENVELOPE_BYTES) / share;
        long rate = (long) (space * DAILY_SHARE / MAX_DURATION.toSeconds());
        return Optional.of(new Input.LeafFloods(leader.getKey(), Math.max(1, rate)));
      }
    }
    return Optional.empty();
  }

  private boolean threatensUnread(PeerId leaf) throws StoreException {
    Map<String, Passed> reviewed = new HashMap<>();
    long oldest = Long.MAX_VALUE;
    int pagesLeft = MAX_PAGES;
    for (Subscriber reader : context.store().subscribers().all()) {
      if (!reader.readsTopics() || reader.suspended()) {
        continue;
      }
      long cursor = reader.acknowledged();
      Passed known = passed.get(reader.name());
      long after =
          known == null || cursor < known.cursor() ? cursor : Math.max(cursor, known.through());
      while (after < index.last()) {
        TopicIndex.Page page = index.read(MessageSelection.parse(reader.topics()), after);
        Optional<IndexEntry> other =
            page.entries().stream().filter(it -> !it.origin().equals(leaf)).findFirst();
        if (other.isPresent()) {
          after = other.get().first() - 1;
          oldest = Math.min(oldest, other.get().sequence());
          break;
        }
        after = page.scannedThrough();
        if (--pagesLeft <= 0) {
          break;
        }
      }
      reviewed.put(reader.name(), new Passed(cursor, after));
    }
    passed = reviewed;
    return oldest != Long.MAX_VALUE && context.store().retentionShareAfter(oldest) >= NEAR_SHARE;
  }
}
