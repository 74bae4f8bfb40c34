package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.members.LeafGrants;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.topics.index.TopicIndex;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The leaves that read this node's index: their rights, their cursors, and which of them wait for
 * news. It outlasts a run of the index. Only the indexer's thread calls the methods that take one.
 */
public final class LeafReaders {

  private volatile Function<PeerId, Optional<LeafRights>> rights = _ -> Optional.empty();
  private volatile Function<PeerId, Optional<LeafGrants>> grants = _ -> Optional.empty();
  private volatile Supplier<SlowPeriods> slowPeriods = () -> SlowPeriods.NONE;
  private volatile Consumer<PeerId> onNews = _ -> {};
  private volatile Consumer<Input.LeafFloods> onFlood = _ -> {};
  private volatile Map<PeerId, Long> cursors = Map.of();
  private volatile Map<PeerId, TopicBacklog> backlogs = Map.of();

  /** The leaves that have read to the end and were not told of news since; at most all members. */
  private final Set<PeerId> waiting = new LinkedHashSet<>();

  /** The patterns of each leaf's latest page; at most one row for each key in the member list. */
  private final Map<PeerId, List<String>> listed = new LinkedHashMap<>();

  /** Those of these leaves that were listed envelopes from before their topic's grant. */
  private final Set<PeerId> listedBeforeGrant = new LinkedHashSet<>();

  private final RebuildEvidence evidence = new RebuildEvidence();
  private final UnrecoveredStrands unrecovered = new UnrecoveredStrands();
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

  /**
   * Connects the statements that date the rights. Without them, every right is as old as its leaf.
   */
  public void connectGrants(Function<PeerId, Optional<LeafGrants>> grants) {
    this.grants = grants;
  }

  public Optional<LeafGrants> grantsOf(PeerId key) {
    return grants.apply(key);
  }

  /** Connects the record of this node's clock steps, which outlasts the index. */
  public void connectSlowPeriods(Supplier<SlowPeriods> slowPeriods) {
    this.slowPeriods = slowPeriods;
  }

  SlowPeriods slowPeriods() {
    return slowPeriods.get();
  }

  /** Sets who is told, on the indexer's thread, that a leaf must be slowed down. */
  public void connectFloods(Consumer<Input.LeafFloods> onFlood) {
    this.onFlood = onFlood;
  }

  void report(Input.LeafFloods flood) {
    onFlood.accept(flood);
  }

  public RebuildEvidence evidence() {
    return evidence;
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
  public UnrecoveredStrands unrecovered() {
    return unrecovered;
  }

  Map<PeerId, Long> cursors() {
    return cursors;
  }

  public Optional<LeafRights> rightsOf(PeerId key) {
    return rights.apply(key);
  }

  void onListed(PeerId leaf, List<String> patterns, boolean isAtEnd) {
    listed.put(leaf, patterns);
    if (isAtEnd) {
      waiting.add(leaf);
    }
  }

  void onListedBeforeGrant(PeerId leaf) {
    listedBeforeGrant.add(leaf);
  }

  /** Whether a leaf was listed an envelope from before its grant since the last call. */
  boolean takeListedBeforeGrant(PeerId leaf) {
    return listedBeforeGrant.remove(leaf);
  }

  /** Whether a leaf's latest page may have had topics beyond these rights. */
  boolean wasListedMoreThan(PeerId leaf, LeafRights granted) {
    return !TopicPatterns.matchesAll(granted.receive(), listed.getOrDefault(leaf, List.of()));
  }

  private List<String> patternsOf(PeerId leaf) {
    return rightsOf(leaf).map(LeafRights::receive).orElse(List.of());
  }

  /** Tells the waiting leaves whose rights have changed since their last page. */
  public void wakeChanged() {
    for (PeerId leaf : List.copyOf(waiting)) {
      if (!patternsOf(leaf).equals(listed.get(leaf))) {
        waiting.remove(leaf);
        onNews.accept(leaf);
      }
    }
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

  static TopicBacklog backlog(TopicIndex index, PeerId leaf, List<String> patterns, long cursor)
      throws StoreException {
    return index.backlog("leaf " + leaf.hex(), LeafRows.selectionOf(patterns), cursor);
  }

  /**
   * Measures the backlogs, and returns the sequence after which some leaf needs the log.
   *
   * @param settledThrough the sequence up to which all envelopes and gaps have positions; empty if
   *     that is unknown
   * @param prunedThrough the last sequence that the log has pruned
   * @param memberOf finds the ID of the member that has a key
   */
  public long review(
      TopicIndex index,
      OptionalLong settledThrough,
      long prunedThrough,
      UnaryOperator<PeerId> memberOf)
      throws StoreException {
    Map<PeerId, TopicBacklog> measured = new LinkedHashMap<>();
    long needed = Long.MAX_VALUE;
    long lastNotice = index.notices().isEmpty() ? 0 : index.notices().getLast().through();
    for (Map.Entry<PeerId, Long> cursor : cursors.entrySet()) {
      PeerId leaf = cursor.getKey();
      List<String> patterns = patternsOf(leaf);
      if (!patterns.isEmpty()) {
        TopicBacklog backlog = backlog(index, leaf, patterns, cursor.getValue());
        measured.put(leaf, backlog);
        needed = Math.min(needed, backlog.needsFrom() - 1);
        if (settledThrough.isPresent()
            && Math.max(lastNotice, backlog.prunedThrough()) <= cursor.getValue()) {
          long sequence = Math.min(settledThrough.getAsLong(), backlog.needsFrom() - 1);
          evidence.onMeasured(
              memberOf.apply(leaf), new LeafProgress(patterns, cursor.getValue(), sequence, 0));
        }
      }
    }
    backlogs = Collections.unmodifiableMap(measured);
    evidence.saveIfOutdated(
        cursors.keySet().stream().map(memberOf).collect(Collectors.toSet()), prunedThrough);
    return needed;
  }
}
