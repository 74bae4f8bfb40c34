package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import java.util.List;

/**
 * Sees all inputs and effects of the core, on the loop's thread: for metrics and the finest log
 * level.
 */
@FunctionalInterface
public interface InputObserver {

  /** Called after each step of the core. */
  void stepped(Input input, List<Effect> effects);
}
