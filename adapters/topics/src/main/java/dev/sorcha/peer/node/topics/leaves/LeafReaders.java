package dev.sorcha.peer.node.topics.leaves;

import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.topics.index.LeafRows;
import dev.sorcha.peer.node.topics.index.TopicBacklog;
import dev.sorcha.peer.node.topics.index.TopicIndex;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The leaves that read this node's index: their rights, their cursors, and which of them wait for
 * news. It outlasts a run of the index. Only the indexer's thread calls the methods that take one.
 */
public final class LeafReaders {

  private volatile Function<PeerId, Optional<LeafRights>> rights = _ -> Optional.empty();
  private volatile Consumer<PeerId> onNews = _ -> {};
  private volatile Map<PeerId, Long> cursors = Map.of();
  private volatile Map<PeerId, TopicBacklog> backlogs = Map.of();

  /** The leaves that have read to the end and were not told of news since; at most all members. */
  private final Set<PeerId> waiting = new LinkedHashSet<>();

  private final UnrecoveredStreams unrecovered = new UnrecoveredStreams();
  private long checkedThrough;

  public LeafReaders() {}

  /**
   * Connects the member list and the core.
   *
   * @param rights looks a key up in the member list; empty unless it is a leaf's
   * @param onNews is called on the indexer's thread
   */
  public void connect(Function<PeerId, Optional<LeafRights>> rights, Consumer<PeerId> onNews) {
    this.rights = rights;
    this.onNews = onNews;
  }

  /** Sets how far each leaf has read. What follows in its topics is kept beyond its age. */
  public void setCursors(Map<PeerId, Long> positions) {
    cursors = positions;
  }

  /** What each leaf with a cursor here had yet to read a second ago, by its key. Does not block. */
  public Map<PeerId, TopicBacklog> backlogs() {
    return backlogs;
  }

  /** Whether a leaf has a cursor here, and has not read as far as a position. Does not block. */
  public boolean isBefore(PeerId leaf, long position) {
    return cursors.getOrDefault(leaf, Long.MAX_VALUE) < position;
  }

  /** What these leaves have published and could not supply again. */
  public UnrecoveredStreams unrecovered() {
    return unrecovered;
  }

  Map<PeerId, Long> cursors() {
    return cursors;
  }

  public Optional<LeafRights> rightsOf(PeerId key) {
    return rights.apply(key);
  }

  /** A leaf was listed everything up to the end of the index. */
  void onAtEnd(PeerId leaf) {
    waiting.add(leaf);
  }

  /** Tells the waiting leaves that the index has grown in their topics, or by a gap. */
  public void wake(TopicIndex index, LeafRows rows) throws StoreException {
    if (!waiting.isEmpty() && index.last() > checkedThrough) {
      boolean hasGap = index.notices().stream().anyMatch(gap -> gap.through() > checkedThrough);
      List<String> topics = rows.topicsAfter(checkedThrough);
      for (var each = waiting.iterator(); each.hasNext(); ) {
        PeerId leaf = each.next();
        Optional<LeafRights> granted = rightsOf(leaf);
        if (granted.isEmpty()) {
          each.remove();
        } else if (hasGap || topics.stream().anyMatch(granted.get()::mayReceive)) {
          onNews.accept(leaf);
          each.remove();
        }
      }
    }
    checkedThrough = index.last();
  }

  /** Measures the backlogs, and returns the sequence after which some leaf needs the log. */
  public long review(TopicIndex index) throws StoreException {
    Map<PeerId, TopicBacklog> measured = new LinkedHashMap<>();
    long needed = Long.MAX_VALUE;
    for (Map.Entry<PeerId, Long> cursor : cursors.entrySet()) {
      PeerId leaf = cursor.getKey();
      List<String> patterns = rightsOf(leaf).map(LeafRights::receive).orElse(List.of());
      if (!patterns.isEmpty()) {
        TopicBacklog backlog =
            index.backlog("leaf " + leaf.hex(), LeafRows.selectionOf(patterns), cursor.getValue());
        measured.put(leaf, backlog);
        needed = Math.min(needed, backlog.needsFrom() - 1);
      }
    }
    backlogs = Collections.unmodifiableMap(measured);
    return needed;
  }
}
