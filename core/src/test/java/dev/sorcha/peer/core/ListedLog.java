package dev.sorcha.peer.core;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.HistoryPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.history.serving.LogListing;
import dev.sorcha.peer.core.history.serving.LogView;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The log of a test's node, which forgets nothing and whose records of one run have one time.
 *
 * @param storedAt the time of the first run
 * @param damaged the positions whose times are unreadable
 */
public record ListedLog(
    List<Transaction> bodies, Instant storedAt, Set<Long> damaged, List<Start> starts)
    implements LogView {

  public ListedLog(List<Transaction> bodies, Instant storedAt, Set<Long> damaged) {
    this(bodies, storedAt, damaged, List.of());
  }

  public ListedLog(List<Transaction> bodies, Instant storedAt) {
    this(bodies, storedAt, Set.of());
  }

  /** Returns the result of the store's work. */
  public Input handle(Effect.OfHistory work, Instant now) {
    return switch (work) {
      case Effect.ListLog(var reader, var ask) ->
          new Input.LogListed(reader, ask, Optional.of(new LogListing(this, now).page(ask)));
      case Effect.OfLeafIndex request -> request.refusal();
      case Effect.FindOrigins request -> request.refusal();
      case Effect.FindEnds request -> request.refusal();
      case Effect.ListHints request -> request.refusal();
      case Effect.LoadLogBodies load ->
          new Input.LogBodiesLoaded(
              load, load.ids(), load.ids().stream().flatMap(id -> find(id).stream()).toList());
      case Effect.FindMissing(var peer, var requester, var ids) ->
          new Input.MissingFound(
              peer, requester, ids.stream().filter(id -> find(id).isEmpty()).toList());
      case Effect.SaveCatchUp _ ->
          new Input.CatchUpSaved(Optional.of(new LogMemory(last(), 0, Optional.empty())));
    };
  }

  private Optional<Transaction> find(TxId id) {
    return bodies.stream().filter(body -> body.id().equals(id)).findFirst();
  }

  @Override
  public long run() {
    return 1;
  }

  @Override
  public Optional<Restore> latestRestore() {
    return Optional.empty();
  }

  @Override
  public OptionalLong resolve(LogPosition cursor) {
    return cursor.run() == run() ? OptionalLong.of(cursor.position()) : OptionalLong.empty();
  }

  @Override
  public long last() {
    return bodies.size();
  }

  @Override
  public long forgottenThrough() {
    return 0;
  }

  @Override
  public long lateThrough() {
    return 0;
  }

  @Override
  public List<HistoryPage.Entry> after(long position, int limit) {
    return IntStream.range((int) position, bodies.size())
        .limit(limit)
        .mapToObj(i -> new HistoryPage.Entry(i + 1, Samples.has(bodies.get(i)), true))
        .toList();
  }

  @Override
  public long countAfter(long position) {
    return last() - position;
  }

  @Override
  public Optional<Arrival> arrivalAt(long position) {
    Instant at =
        storedAt.plus(
            starts.stream()
                .filter(it -> it.position() < position)
                .map(Start::pause)
                .reduce(Duration.ZERO, Duration::plus));
    return Optional.of(new Arrival(at, at, Optional.empty()))
        .filter(_ -> !damaged.contains(position));
  }

  @Override
  public boolean isWithheld(long position) {
    return false;
  }
}
