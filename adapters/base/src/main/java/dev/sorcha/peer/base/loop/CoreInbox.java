package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Queues inputs from peers for the core. In a running node this is the {@link Mailbox}. */
public interface CoreInbox {

  /** Passes on the outcome of an action of this node. Never refused; returns at once. */
  void put(Input input);

  /**
   * Passes on a message of a link.
   *
   * @param stepped called after the core has handled the input: the link may send the next one
   */
  void put(Input input, Runnable stepped);

  /**
   * Passes on a message of a link that has one or more frames.
   *
   * @param stepped called after the core has handled the last one
   */
  default void putAll(List<Input> inputs, Runnable stepped) {
    inputs.subList(0, inputs.size() - 1).forEach(input -> put(input, () -> {}));
    put(inputs.getLast(), stepped);
  }

  /** Drops the messages of an ended link that wait for the core, if this inbox has a queue. */
  default void withdraw(LinkId link) {}

  /**
   * Passes on a unary call and returns its answer; fails with an {@link IllegalStateException} if
   * the node is too busy.
   */
  CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received);
}
