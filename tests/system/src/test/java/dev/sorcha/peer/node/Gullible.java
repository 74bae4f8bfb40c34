package dev.sorcha.peer.node;

import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Changes what a node hears from its peers: the control of a defence that is a check of their
 * words. The node gets what it would believe without that check.
 */
record Gullible(CoreInbox core, UnaryOperator<Input> belief) implements CoreInbox {

  static UnaryOperator<CoreInbox> who(UnaryOperator<Input> believes) {
    return core -> new Gullible(core, believes);
  }

  @Override
  public void put(Input input) {
    core.put(belief.apply(input));
  }

  @Override
  public void put(Input input, Runnable stepped) {
    core.put(belief.apply(input), stepped);
  }

  @Override
  public void withdraw(LinkId link) {
    core.withdraw(link);
  }

  @Override
  public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
    return core.call(received);
  }
}
