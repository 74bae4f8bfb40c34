package dev.sorcha.peer.core.history.losses;

import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.IdHolds;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Times;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a loss within reach, so that this node fetches it from any log in which it turns up.
 *
 * <p>While a search lasts, the store forgets no ID, so the node can go on asking as far back as it
 * did at the beginning. Once the loss is recorded, the node also adopts no cursor, because a
 * neighbour's cursor has passed the very transactions that this node lacks.
 */
public final class LossSearches {

  /** A search expires when the node has stored this many times the IDs that its log remembers. */
  private static final int MAX_CAPACITIES = 2;

  /** Shortfalls within this fraction of the capacity share a search, which limits their number. */
  private static final int SHARED_PART = 8;

  private static final class Search {
    final IdHolds.Search begun;
    final LinkedHashSet<Long> losses;
    final LinkedHashSet<PeerId> incomplete;
    Instant noticedAt;
    long stored;

    Search(IdHolds.Search state) {
      begun = state;
      losses = new LinkedHashSet<>(state.losses());
      incomplete = new LinkedHashSet<>(state.incomplete());
      noticedAt = state.noticedAt();
      stored = state.stored();
    }

    IdHolds.Search state() {
      return new IdHolds.Search(
          noticedAt,
          begun.after(),
          begun.since(),
          begun.surelySince(),
          stored,
          List.copyOf(losses),
          List.copyOf(incomplete));
    }

    boolean isComplete(PeerId log) {
      return incomplete.size() < CatchUpState.MAX_ROWS && !incomplete.contains(log);
    }
  }

  private final List<Search> searches = new ArrayList<>();
  private final Runnable onChanged;

  /**
   * The newest search, from which the next one takes its incomplete logs. A long read can outlast
   * it, so it stays here until every shortfall is judged.
   */
  private Optional<Search> newest = Optional.empty();

  public LossSearches(Runnable onChanged) {
    this.onChanged = onChanged;
  }

  public void onStarted(List<IdHolds.Search> saved, Instant now) {
    saved.forEach(state -> searches.add(new Search(state)));
    searches.forEach(search -> search.noticedAt = Times.earlier(search.noticedAt, now));
    noteNewest();
  }

  private void noteNewest() {
    newest = searches.reversed().stream().findFirst();
  }

  public List<IdHolds.Search> state() {
    return searches.stream().map(Search::state).toList();
  }

  /**
   * A log has shown that this node may have missed transactions.
   *
   * @param completeUntil when this node last had everything that a neighbour had
   */
  public void onShortfall(LogMemory memory, OptionalInstant completeUntil, Instant now) {
    if (!searches.isEmpty() && searches.getLast().stored <= memory.capacity() / SHARED_PART) {
      searches.getLast().noticedAt = now;
      return;
    }
    searches.add(
        new Search(
            new IdHolds.Search(
                now,
                memory.forgottenThrough(),
                limit(memory, LogMemory.Horizon::stored, completeUntil),
                limit(memory, LogMemory.Horizon::recent, completeUntil),
                0,
                List.of(),
                newest.map(it -> List.copyOf(it.incomplete)).orElse(List.of()))));
    noteNewest();
    onChanged.run();
  }

  private static OptionalInstant limit(
      LogMemory memory,
      Function<LogMemory.Horizon, Instant> recognised,
      OptionalInstant completeUntil) {
    return memory
        .horizon()
        .map(it ->
            OptionalInstant.ofStored(
                completeUntil.atMost(recognised.apply(it)).atLeast(it.firstSeen())))
        .orElse(OptionalInstant.NONE);
  }

  /** A shortfall that began at a time has become a loss. */
  public void onLost(Loss loss, Instant shortfallSince) {
    for (Search search : searches) {
      if (!search.noticedAt.isBefore(shortfallSince)) {
        search.losses.add(loss.id());
        // A node keeps only its newest losses, so the oldest is never recovered and holds the
        // search.
        if (search.losses.size() > Loss.MAX + 1) {
          search.losses.removeFirst();
        }
      }
    }
  }

  /**
   * A part of a log is missing or was skipped, so that log cannot show that a loss is recovered.
   */
  public void onIncomplete(PeerId log) {
    Stream.concat(searches.stream(), newest.stream())
        .filter(it -> it.isComplete(log))
        .forEach(it -> it.incomplete.add(log));
  }

  /**
   * This node has read a log whose owner has passed the place of a loss.
   *
   * @param keys all that the owner has had, because its log continues under a new one
   * @return whether that log has supplied all of it
   */
  boolean recover(Loss loss, List<PeerId> keys) {
    List<Search> open = searches.stream().filter(it -> it.losses.contains(loss.id())).toList();
    if (open.isEmpty() || !open.stream().allMatch(it -> keys.stream().allMatch(it::isComplete))) {
      return false;
    }
    open.forEach(search -> search.losses.remove(loss.id()));
    return true;
  }

  /** Every transaction of a loss has arrived. */
  void onRepaired(Loss loss) {
    searches.forEach(search -> search.losses.remove(loss.id()));
  }

  public boolean isEmpty() {
    return searches.isEmpty();
  }

  /** Whether a recorded loss may yet turn up. */
  public boolean hasLoss() {
    return searches.stream().anyMatch(it -> !it.losses.isEmpty());
  }

  /** The position of this node's log after which every ID is kept; the maximum without a search. */
  public long keptAfter() {
    return searches.stream().mapToLong(it -> it.begun.after()).min().orElse(Long.MAX_VALUE);
  }

  /** Moves the limit of a request back, as far as the searches have kept the IDs. */
  public OptionalInstant widen(OptionalInstant limit, boolean hasCursor) {
    return searches.stream()
        .map(it -> hasCursor ? it.begun.since() : it.begun.surelySince())
        .reduce(limit, OptionalInstant::earlier);
  }

  public void onStored(long count, long capacity) {
    searches.forEach(search -> search.stored += count);
    removeIf(it -> it.stored / MAX_CAPACITIES >= capacity);
  }

  /** Ends the searches that have found everything or have no log left. No shortfall may be open. */
  public void endFinished(OptionalInstant completeUntil, Predicate<Instant> areAllLogsReadSince) {
    removeIf(it ->
        it.losses.isEmpty()
            ? !completeUntil.isBefore(it.noticedAt)
            : areAllLogsReadSince.test(it.noticedAt));
    noteNewest();
  }

  public void endAll() {
    removeIf(_ -> true);
  }

  private void removeIf(Predicate<Search> isOver) {
    if (searches.removeIf(isOver)) {
      onChanged.run();
    }
  }
}
