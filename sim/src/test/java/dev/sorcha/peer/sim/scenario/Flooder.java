package dev.sorcha.peer.sim.scenario;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.sim.world.Party;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * A hostile node that sends chunks on all its links whenever a timer fires. Nobody asked for them.
 * Otherwise the node is honest.
 */
final class Flooder implements Party {

  private static final int AT_ONCE = 100;

  private static final Frame CHUNK =
      new Frame.Large.Piece(TxId.hash(new byte[1]), 0, Chunk.of(new byte[Chunk.SIZE]));

  private final Party core;
  private final LinkedHashSet<LinkId> open = new LinkedHashSet<>();

  private Flooder(Party core) {
    this.core = core;
  }

  static Party.Maker maker() {
    return (config, random) -> new Flooder(Party.HONEST.make(config, random));
  }

  @Override
  public List<Effect> step(Input input, Instant now) {
    List<Effect> effects = new ArrayList<>(core.step(input, now));
    switch (input) {
      case Input.LinkDown(var link, var reason) -> open.remove(link);
      case Input.FrameArrived(var link, Frame.Hello hello, var ours) -> open.add(link);
      case Input.TimerFired timer -> open.forEach(link -> flood(link, effects));
      default -> {}
    }
    return effects;
  }

  private static void flood(LinkId link, List<Effect> effects) {
    for (int i = 0; i < AT_ONCE; i++) {
      effects.add(new Effect.Send(link, Dialect.OURS, CHUNK));
    }
  }
}
