package dev.sorcha.peer.node.history;

import dev.sorcha.peer.base.loop.ClockSteps;
import dev.sorcha.peer.base.loop.NodeClock;
import dev.sorcha.peer.core.boundary.CatchUpState;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Carries out the work on the disk that catching up asks for. */
public final class HistoryService {

  private final TransactionStore store;
  private final HistoryFile file;
  private final HistorySaver saver;
  private final LeafService leaves;
  private final Consumer<Input> sink;
  private final Executor background;
  private final NodeClock clock;
  private final ClockSteps steps;

  public HistoryService(
      TransactionStore store,
      HistoryFile file,
      HistorySaver saver,
      LeafService leaves,
      Consumer<Input> sink,
      Executor background,
      NodeClock clock) {
    this.store = store;
    this.file = file;
    this.saver = saver;
    this.leaves = leaves;
    this.sink = sink;
    this.background = background;
    this.clock = clock;
    this.steps = new ClockSteps(clock, clock.wall());
  }

  /**
   * Notes where the log ended when the wall clock jumped, so that readers do not take the records
   * before that for old ones. Call it regularly on the event loop. Never blocks.
   */
  public void checkClock() {
    steps
        .poll()
        .ifPresent(step -> {
          file.noteClockStep(store.lastSequence(), step, clock.wall().instant());
          background.execute(file::write);
        });
  }

  /** Runs on the event loop, and never blocks. */
  public void handle(Effect.OfHistory effect) {
    // A page that missed a step would move its reader's cursor past records that only look old.
    checkClock();
    switch (effect) {
      case Effect.ListLog request -> store.pages().list(request, file, sink);
      case Effect.LoadLogBodies request -> store.pages().load(request, leaves::onLoaded);
      case Effect.FindMissing request -> store.pages().findMissing(request, sink);
      case Effect.OfLeafIndex request -> leaves.handle(request);
      case Effect.ListHints request -> leaves.listHints(request);
      case Effect.FindOrigins request -> leaves.findOrigins(request);
      case Effect.FindEnds request -> leaves.findEnds(request);
      case Effect.SaveCatchUp request -> {
        leaves.setCursors(request.state().leaves());
        store.holdAfter(request.state().heldAfter());
        store.setHasFullHistory(
            request.state().historyRead() == CatchUpState.HistoryRead.WHOLE_LOG);
        store.displacedIds().keepSince(request.state().idHolds().keepsSince());
        if (request.holdsIds()) {
          store.holdIdsThrough(store.lastSequence());
        }
        background.execute(() -> save(request));
      }
    }
  }

  /** The cursors must not reach the disk before the records and gaps that they stand for. */
  private void save(Effect.SaveCatchUp request) {
    try {
      LogMemory memory = memory();
      long through = store.pages().lastRecord();
      var flush = saver.changeOf(request) == CatchUpChange.FACTS ? store.flush() : store.flushLog();
      var _ =
          flush
              .handleAsync((_, failure) -> failure == null && write(request, through), background)
              .thenAccept(isSaved ->
                  sink.accept(new Input.CatchUpSaved(Optional.of(memory).filter(_ -> isSaved))));
    } catch (StoreException busy) {
      sink.accept(new Input.CatchUpSaved(Optional.empty()));
    }
  }

  /**
   * Records are dated by the wall clock. If that has overtaken the core's, they would seem to lie
   * in the future, and the core would ask its neighbours for nothing. The opposite error only makes
   * it ask for more.
   */
  private LogMemory memory() throws StoreException {
    LogMemory memory = store.pages().memory(file).withDisplaced(store.displacedIds().count());
    return memory.byClockBehind(clock.lag());
  }

  /**
   * Converts the date of an old transaction from the core's clock to that of the records. It would
   * otherwise look older by every step of the wall clock, and readers would pass over it.
   */
  public Change byWallClock(Change change) {
    return switch (change) {
      case Change.Keep(var transaction, var from, var urgent, var purpose, var firstSeen)
          when firstSeen.isPresent() ->
          new Change.Keep(transaction, from, urgent, purpose, firstSeen.map(this::byWallClock));
      case Change.Large.Keep(var id, var size, var from, var purpose, var firstSeen) ->
          new Change.Large.Keep(id, size, from, purpose, firstSeen.map(this::byWallClock));
      default -> change;
    };
  }

  private Instant byWallClock(Instant time) {
    return time.plus(clock.lag());
  }

  /** Displaced IDs may go only when the cursors that have passed them are on the disk. */
  private boolean write(Effect.SaveCatchUp request, long through) {
    boolean isSaved = saver.save(request, through);
    if (isSaved) {
      store.displacedIds().releaseThrough(request.state().idHolds().releasedThrough());
    }
    return isSaved;
  }
}
