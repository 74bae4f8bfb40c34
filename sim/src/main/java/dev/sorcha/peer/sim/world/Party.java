package dev.sorcha.peer.sim.world;

import dev.sorcha.peer.core.PeerCore;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.config.NodeConfig;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The program that runs in a node from one start to the next: it takes an input and returns
 * effects.
 */
public interface Party {

  /** The core. */
  Maker HONEST = (config, random) -> new CheckedCore(new PeerCore(config, random));

  /** The core inside a hostile node. Checking its invariants would only slow the run down. */
  Maker UNCHECKED = (config, random) -> new PeerCore(config, random)::step;

  /** Processes one input. Returns the effects in the order in which to carry them out. */
  List<Effect> step(Input input, Instant now);

  /** Creates a party for each start of a node. */
  interface Maker {

    /** Creates a party. */
    Party make(NodeConfig config, RandomGenerator random);
  }
}
