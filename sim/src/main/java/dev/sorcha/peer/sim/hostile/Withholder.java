package dev.sorcha.peer.sim.hostile;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.sim.world.Party;
import java.time.Instant;
import java.util.List;

/**
 * A hostile node that takes every transaction, acknowledges it, and passes on nothing. It does not
 * answer when peers compare transactions, either.
 */
public final class Withholder implements Party {

  private final Party core;

  private Withholder(Party core) {
    this.core = core;
  }

  public static Party.Maker maker() {
    return (config, random) -> new Withholder(Party.UNCHECKED.make(config, random));
  }

  @Override
  public List<Effect> step(Input input, Instant now) {
    return core.step(input, now).stream().filter(effect -> !isOfTransactions(effect)).toList();
  }

  private static boolean isOfTransactions(Effect effect) {
    return switch (effect) {
      case Effect.Send(var link, var dialect, var frame, _) ->
          frame instanceof Frame.Announce
              || frame instanceof Frame.Push
              || frame instanceof Frame.Body
              || frame instanceof Frame.Large
              || frame instanceof Frame.Recon
              || frame instanceof Frame.History;
      case Effect.Call(var peer, var at, var transport, var request) ->
          request instanceof Request.Notify;
      default -> false;
    };
  }
}
