package dev.sorcha.peer.node.history;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.node.store.StoreException;
import dev.sorcha.peer.node.store.engine.TransactionStore;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Carries out the work on the disk that catching up asks for. */
public final class HistoryService {

  private final TransactionStore store;
  private final HistoryFile file;
  private final LeafService leaves;
  private final Consumer<Input> sink;
  private final Executor background;

  public HistoryService(
      TransactionStore store,
      HistoryFile file,
      LeafService leaves,
      Consumer<Input> sink,
      Executor background) {
    this.store = store;
    this.file = file;
    this.leaves = leaves;
    this.sink = sink;
    this.background = background;
  }

  /** Never blocks. */
  public void handle(Effect.OfHistory effect) {
    switch (effect) {
      case Effect.ListLog request -> store.pages().list(request, file, sink);
      case Effect.LoadLogBodies request -> store.pages().load(request, leaves::onLoaded);
      case Effect.FindMissing request -> store.pages().findMissing(request, file.isArchive(), sink);
      case Effect.OfLeafIndex request -> leaves.handle(request);
      case Effect.FindOrigins request -> leaves.findOrigins(request);
      case Effect.SaveCatchUp request -> {
        leaves.setCursors(request.state().leaves());
        store.holdAfter(request.state().heldAfter());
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
      LogMemory memory = store.pages().memory(file).withDisplaced(store.displacedIds().count());
      long through = store.pages().lastRecord();
      var _ =
          store
              .flush()
              .handleAsync((_, failure) -> failure == null && write(request, through), background)
              .thenAccept(isSaved ->
                  sink.accept(new Input.CatchUpSaved(Optional.of(memory).filter(_ -> isSaved))));
    } catch (StoreException busy) {
      sink.accept(new Input.CatchUpSaved(Optional.empty()));
    }
  }

  /** Displaced IDs may go only when the cursors that have passed them are on the disk. */
  private boolean write(Effect.SaveCatchUp request, long through) {
    boolean isSaved = file.save(request, through);
    if (isSaved) {
      store.displacedIds().releaseThrough(request.state().idHolds().releasedThrough());
    }
    return isSaved;
  }
}
