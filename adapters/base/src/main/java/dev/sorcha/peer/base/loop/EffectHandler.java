package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.core.boundary.Effect;

/**
 * Carries out an effect. The loop's thread calls it, so it hands over and returns without waiting.
 */
@FunctionalInterface
public interface EffectHandler {

  /** Starts the work of an adapter. */
  void handle(Effect.ForAdapter effect);

  /** Follows the last effect of a batch. Work that was collected must now begin. */
  default void onBatchEnded() {}
}
