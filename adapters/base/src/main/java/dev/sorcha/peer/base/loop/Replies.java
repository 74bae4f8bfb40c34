package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.core.boundary.ReplyTo;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Callers that wait for an answer of the core. The servers' admission limits bound their number; an
 * adapter removes a caller that gave up.
 */
final class Replies {

  private final ConcurrentHashMap<Long, CompletableFuture<?>> waiting = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();

  /** A new number, and the future that its answer completes. */
  <A> Waiting<A> open() {
    ReplyTo<A> replyTo = new ReplyTo<>(numbers.incrementAndGet());
    CompletableFuture<A> answer = new CompletableFuture<>();
    waiting.put(replyTo.value(), answer);
    return new Waiting<>(replyTo, answer);
  }

  record Waiting<A>(ReplyTo<A> replyTo, CompletableFuture<A> answer) {}

  /**
   * Completes the caller's future. A caller that has left is no fault.
   *
   * @param answer of the type that {@code replyTo} names, as the core's {@code Effects} ensure
   */
  @SuppressWarnings("unchecked")
  void answer(ReplyTo<?> replyTo, Object answer) {
    Optional.ofNullable((CompletableFuture<Object>) waiting.remove(replyTo.value()))
        .ifPresent(caller -> caller.complete(answer));
  }

  /** Removes a caller that needs no answer any more. */
  void forget(ReplyTo<?> replyTo) {
    waiting.remove(replyTo.value());
  }

  /** Fails a caller whose question never reached the core. */
  void fail(ReplyTo<?> replyTo, RuntimeException reason) {
    Optional.ofNullable(waiting.remove(replyTo.value()))
        .ifPresent(caller -> caller.completeExceptionally(reason));
  }

  /** Fails all callers, because the node has stopped. */
  void failAll(RuntimeException reason) {
    waiting.values().forEach(caller -> caller.completeExceptionally(reason));
  }
}
