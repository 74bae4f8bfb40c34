package dev.sorcha.peer.node.history;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.facts.KnownGaps;
import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Notices that a peer has read a part of this node's history that the node has forgotten.
 *
 * <p>Any peer can claim a cursor, and a member's new machine is shown those of the former one. So
 * only a full member that has read this folder's log before is believed. If the folder is known to
 * be a copy, so is any peer whose cursor lies among the skipped numbers.
 */
public final class RollbackWatch implements InputObserver {

  private final TransactionStore store;
  private final HistoryFile file;
  private final Set<PeerId> earlierReaders;
  private final CompletableFuture<PeerId> shown = new CompletableFuture<>();

  /** The core must not have run yet. */
  public RollbackWatch(TransactionStore store, HistoryFile file) {
    this.store = store;
    this.file = file;
    this.earlierReaders = Set.copyOf(readersIn(file));
  }

  /** Completes on the event loop, with the first peer that shows a rollback. */
  public CompletableFuture<PeerId> shown() {
    return shown.copy();
  }

  @Override
  public void stepped(Input input, List<Effect> effects) {
    if (input instanceof Input.LogListed listed && isBeyondThePresentRun(listed)) {
      onShown(listed.reader(), listed.ask().after());
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.ListLog(var reader, var ask)
          && isForgotten(reader, new LogPosition(ask.query().run(), ask.after()))) {
        onShown(reader, ask.after());
      } else if (effect instanceof Effect.ListForLeaf request
          && store.jumps().skippedPositionsAfter(request.after()).isPresent()) {
        onShown(request.leaf(), request.after());
      }
    }
  }

  /** A machine that was rolled back with its memory keeps its run, but not its last records. */
  private boolean isBeyondThePresentRun(Input.LogListed listed) {
    return listed.ask().query().run() == file.run()
        && listed.page().flatMap(it -> it.details().firstContact()).isPresent()
        && readersIn(file).contains(listed.reader());
  }

  private static Set<PeerId> readersIn(HistoryFile file) {
    return file.catchUp().map(it -> it.readers().keySet()).orElse(Set.of());
  }

  private boolean isForgotten(PeerId reader, LogPosition cursor) {
    return store.jumps().skippedSequencesAfter(cursor.position()).isPresent()
        || (earlierReaders.contains(reader) && file.hasForgotten(cursor));
  }

  /** A cursor from before a restore or a loss shows nothing that the node has yet to act on. */
  private void onShown(PeerId reader, long cursor) {
    boolean isKnown =
        store.gaps().all().stream()
            .map(KnownGaps.Entry::gap)
            .filter(it -> it.cause() == Gap.Cause.RESTORED || it.cause() == Gap.Cause.LOST)
            .anyMatch(it -> cursor < it.through());
    if (!isKnown) {
      shown.complete(reader);
    }
  }
}
