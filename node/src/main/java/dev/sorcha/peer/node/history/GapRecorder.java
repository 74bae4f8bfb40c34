package dev.sorcha.peer.node.history;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Records transactions that never reached the log as a gap at its end, which reaches applications
 * and the operator.
 */
public final class GapRecorder implements InputObserver {

  private final TransactionStore store;
  private final InstantSource wallClock;
  private final Executor background;

  public GapRecorder(TransactionStore store, InstantSource wallClock, Executor background) {
    this.store = store;
    this.wallClock = wallClock;
    this.background = background;
  }

  @Override
  public void stepped(Input input, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Publish(NodeEvent.TransactionTooLarge _)) {
        add(Gap.Cause.TOO_LARGE);
      } else if (effect instanceof Effect.Publish(NodeEvent.TransactionsLost _)) {
        add(Gap.Cause.ABSENT);
      } else if (effect instanceof Effect.Publish(NodeEvent.TransactionsMissed missed)
          && !isReported(missed)) {
        background.execute(() -> {
          if (missed.ids().isEmpty() || !missed.ids().stream().allMatch(this::isStored)) {
            add(Gap.Cause.ABSENT);
          }
        });
      }
    }
  }

  /** Never blocks. */
  public void add(Gap.Cause cause) {
    long last = store.lastSequence();
    store.addGap(last, last, cause);
  }

  /** Peers name the same transactions again, for example after each restart. */
  private boolean isReported(NodeEvent.TransactionsMissed missed) {
    long now = wallClock.millis();
    long arrived = now - missed.age().toMillis();
    return store.gaps().all().stream()
        .filter(
            it -> it.gap().cause() == Gap.Cause.ABSENT || it.gap().cause() == Gap.Cause.RESTORED)
        .anyMatch(it -> arrived < it.sinceMillis() && it.sinceMillis() <= now);
  }

  /** The core does not know the IDs of old imports, or of what came from archive nodes. */
  private boolean isStored(TxId id) {
    try {
      return store.isKnown(id);
    } catch (StoreException busy) {
      return false;
    }
  }
}
