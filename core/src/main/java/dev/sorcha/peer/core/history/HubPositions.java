package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HubReading;
import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TopicPatterns;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Knows for which patterns a leaf's cursor at each hub holds, and decides whether what the leaf has
 * read refutes the doubt of a younger hub. It stays empty on any other node.
 */
public final class HubPositions {

  /** A hub may lack what was published until a time. */
  private record Doubt(long lossId, Instant until) {}

  private final LinkedHashMap<PeerId, HubReading> readings = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Doubt> doubts = new LinkedHashMap<>();

  /** The linked hubs that were up to date when their latest read began. */
  private final LinkedHashSet<PeerId> upToDateAtStart = new LinkedHashSet<>();

  private final Runnable onChanged;
  private boolean isLeaf;
  private Supplier<Optional<List<String>>> ownPatterns = Optional::empty;
  private Function<String, Optional<Instant>> addedAt = _ -> Optional.empty();
  private Predicate<PeerId> isUpToDate = _ -> false;

  HubPositions(Runnable onChanged) {
    this.onChanged = onChanged;
  }

  /**
   * Declares this node a leaf.
   *
   * @param ownPatterns those that it may receive, once it knows them
   * @param addedAt the first grant of a pattern, if that followed its admission
   * @param isUpToDate whether a hub says that it can store, and is neither behind nor cut off
   */
  public void enable(
      Supplier<Optional<List<String>>> ownPatterns,
      Function<String, Optional<Instant>> addedAt,
      Predicate<PeerId> isUpToDate) {
    this.isLeaf = true;
    this.ownPatterns = ownPatterns;
    this.addedAt = addedAt;
    this.isUpToDate = isUpToDate;
  }

  void onStarted(Map<PeerId, HubReading> saved) {
    readings.putAll(saved);
  }

  Map<PeerId, HubReading> state() {
    return Collections.unmodifiableMap(readings);
  }

  void limitTimesTo(OptionalInstant latest) {
    readings.replaceAll((_, it) -> it.withTimes(time -> time.earlier(latest)));
  }

  /** Moves a reading to the new key of its hub, and returns the key that had it. */
  Optional<PeerId> inherit(List<PeerId> earlierKeys, PeerId hub) {
    Optional<PeerId> earlier = earlierKeys.stream().filter(readings::containsKey).findFirst();
    earlier.ifPresent(doubts::remove);
    earlier.map(readings::remove).ifPresent(it -> put(hub, it));
    return earlier;
  }

  private Optional<HubReading> at(PeerId hub) {
    return Optional.ofNullable(readings.get(hub));
  }

  private List<String> patternsAt(PeerId hub) {
    return at(hub).map(HubReading::patterns).orElse(List.of());
  }

  private void put(PeerId hub, HubReading reading) {
    readings.putLast(hub, reading);
    if (readings.size() > CatchUpState.MAX_ROWS) {
      doubts.remove(readings.pollFirstEntry().getKey());
    }
    onChanged.run();
  }

  public boolean isLeaf() {
    return isLeaf;
  }

  /**
   * Returns the leaf's part of a request. A cursor without patterns counts for its present rights.
   */
  public Optional<LeafQuery> queryFor(PeerId hub, HistoryConfig config) {
    if (!isLeaf) {
      return Optional.empty();
    }
    if (at(hub).isEmpty()) {
      ownPatterns.get().ifPresent(patterns -> put(hub, HubReading.of(patterns)));
    }
    boolean mayHaveAddedTopics =
        at(hub).filter(HubReading::isRewound).isPresent()
            || patternsAt(hub).stream().anyMatch(it -> addedAt.apply(it).isPresent());
    return Optional.of(
        new LeafQuery(
            TopicPatterns.digest(patternsAt(hub)),
            at(hub).map(HubReading::marksAhead).orElse(List.of()),
            Optional.of(config.recent())
                .filter(_ -> mayHaveAddedTopics && !config.wantsFullHistory())));
  }

  /** False for a page that an abandoned read had requested for other patterns. */
  public boolean accepts(PeerId hub, Frame.History.Page page) {
    return page.details()
        .scope()
        .map(it ->
            isLeaf
                && (it.changed().isPresent()
                    || it.digest() == TopicPatterns.digest(patternsAt(hub))))
        .orElse(true);
  }

  /** A hub has named other patterns. Returns whether the cursor must go back. */
  public boolean onPatterns(PeerId hub, List<String> patterns, LogPosition cursor) {
    Optional<HubReading> before = at(hub);
    put(hub, before.map(it -> it.changedTo(patterns, cursor)).orElse(HubReading.of(patterns)));
    return before.filter(it -> it.needsRewindFor(patterns)).isPresent();
  }

  /** A page is about to move the cursor. */
  public void onPage(PeerId hub, PageDetails page, Instant arrivedAt) {
    if (at(hub).isEmpty()) {
      page.scope().ifPresent(_ -> put(hub, HubReading.of(List.of())));
    }
    page.scope()
        .flatMap(LeafScope::doubt)
        .ifPresent(it -> doubts.put(hub, new Doubt(it.lossId(), arrivedAt.minus(it.age()))));
  }

  public void onReadBegun(PeerId hub) {
    upToDateAtStart.add(hub);
    upToDateAtStart.removeIf(isUpToDate.negate());
  }

  /** A read has reached the end and lacks nothing. This alone is no reason to write to the disk. */
  public void onFinished(PeerId hub, Instant begunAt) {
    Optional<Instant> upToDateAt =
        Optional.of(begunAt).filter(_ -> upToDateAtStart.contains(hub) && isUpToDate.test(hub));
    readings.computeIfPresent(hub, (_, it) -> it.finished(upToDateAt));
  }

  /** Whether a cursor that was saved with these readings holds for the present patterns. */
  boolean isCoveredBy(Map<PeerId, HubReading> saved, PeerId hub) {
    return !saved.containsKey(hub) || !saved.get(hub).needsRewindFor(patternsAt(hub));
  }

  /** Whether a loss is only a hub's doubt about a time in which this leaf has missed nothing. */
  boolean refutes(Loss loss) {
    Doubt doubt = doubts.get(loss.source());
    return doubt != null
        && doubt.lossId() == loss.id()
        && patternsAt(loss.source()).stream().allMatch(it -> lacksNothingUntil(doubt.until(), it));
  }

  /** Whether a hub is older than one that has stated a doubt, and no read of it counts as later. */
  public boolean mayYetRefute(PeerId hub, PeerId younger) {
    Doubt doubt = doubts.get(younger);
    return doubt != null
        && beganBefore(doubt.until(), hub)
        && at(hub).filter(it -> !it.completeAt().isAfter(doubt.until())).isPresent();
  }

  public boolean isUpToDate(PeerId hub) {
    return isUpToDate.test(hub);
  }

  private boolean lacksNothingUntil(Instant time, String pattern) {
    return addedAt.apply(pattern).filter(time::isBefore).isPresent()
        || readings.entrySet().stream()
            .anyMatch(it ->
                beganBefore(time, it.getKey()) && it.getValue().wasCompleteAfter(time, pattern));
  }

  private boolean beganBefore(Instant time, PeerId hub) {
    return !doubts.containsKey(hub) || doubts.get(hub).until().isBefore(time);
  }
}
