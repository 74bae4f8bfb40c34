package dev.sorcha.peer.base.loop;

import dev.sorcha.peer.base.worker.Turns;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Response;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The inputs that wait for the core; any thread may add one. It exists before the loop does, so
 * that adapters can listen first.
 *
 * <p>Load is shed at admission: when {@value #MAX_WAITING} inputs wait, requests of peers and
 * applications are refused. Outcomes of the node's own effects are always accepted. The core bounds
 * how many effects it starts, and a link may have only a few messages here at a time.
 */
public final class Mailbox implements CoreInbox {

  /** Limit for waiting inputs, above which questions are refused. 100 ms of work; a guess. */
  public static final int MAX_WAITING = 16_384;

  /**
   * Longest wait of an input that does not wake the loop. At 100 transactions a second others come
   * sooner. A guess.
   */
  static final Duration LATER = Duration.ofMillis(20);

  private final Queue<Mail> mails = new ConcurrentLinkedQueue<>();

  private final Turns turns = new Turns();
  private final AtomicInteger waiting = new AtomicInteger();
  private final Replies replies = new Replies();
  private volatile boolean closed;
  private volatile boolean isCoreIdle;

  /** An input, those that came in the same message, and an action to run after their steps. */
  record Mail(Input input, List<Input> following, Runnable stepped) {}

  /** A refusal without a stack trace, which takes 1.5 KB: thousands may wait for their callers. */
  private static final class Busy extends IllegalStateException {
    private static final long serialVersionUID = 1;

    Busy() {
      super("the node is busy");
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  /** Adds an outcome of the node's own effects. */
  @Override
  public void put(Input input) {
    put(input, () -> {});
  }

  /**
   * Adds an input whose sender waits for its step before it sends more. This bounds a link.
   *
   * @param stepped called on the loop's thread; hands over and returns
   */
  @Override
  public void put(Input input, Runnable stepped) {
    if (add(new Mail(input, List.of(), stepped))) {
      turns.wake();
    }
  }

  /** The frames of one message take one place, and the core handles them in one batch. */
  @Override
  public void putAll(List<Input> inputs, Runnable stepped) {
    if (add(new Mail(inputs.getFirst(), inputs.subList(1, inputs.size()), stepped))) {
      turns.wake();
    }
  }

  /**
   * Adds an outcome for which no caller waits. The loop handles it with the next input or after
   * {@link #LATER}, in order of arrival. Waking the loop costs more than such an input does.
   */
  public void putQuietly(Input input) {
    if (add(new Mail(input, List.of(), () -> {}))) {
      turns.wakeWithin(LATER);
    }
  }

  /**
   * Drops the waiting frames of a link that has ended. The newest go first, so that the core sees
   * no frame after a missing one.
   */
  @Override
  public void withdraw(LinkId link) {
    List<Mail> frames =
        mails.stream()
            .filter(mail -> mail.input() instanceof Input.FrameArrived it && it.link().equals(link))
            .toList();
    for (Mail mail : frames.reversed()) {
      if (mails.remove(mail)) {
        waiting.decrementAndGet();
      }
    }
  }

  private boolean add(Mail mail) {
    if (closed) {
      return false;
    }
    waiting.incrementAndGet();
    mails.add(mail);
    return true;
  }

  /**
   * Asks the core on behalf of an application or a peer. The future fails with an {@link
   * IllegalStateException} if the node is too busy.
   */
  public <A> CompletableFuture<A> ask(Function<ReplyTo<A>, Input> question) {
    return ask(question, MAX_WAITING);
  }

  /**
   * Asks a question that may get an early answer before its last one.
   *
   * @param onEarly called on the loop's thread; hands over and returns
   */
  public <E, A> CompletableFuture<A> ask(
      BiFunction<ReplyTo<E>, ReplyTo<A>, Input> question, Consumer<E> onEarly) {
    Replies.Waiting<E> early = replies.open();
    var _ = early.answer().thenAccept(onEarly);
    CompletableFuture<A> last = ask(replyTo -> question.apply(early.replyTo(), replyTo));
    var _ = last.whenComplete((_, _) -> replies.forget(early.replyTo()));
    return last;
  }

  /** Asks even a busy core, for a part of the node that has one question open at a time. */
  public <A> CompletableFuture<A> askInternally(Function<ReplyTo<A>, Input> question) {
    return ask(question, Integer.MAX_VALUE);
  }

  private <A> CompletableFuture<A> ask(Function<ReplyTo<A>, Input> question, int maxWaiting) {
    Replies.Waiting<A> open = replies.open();
    if (closed) {
      replies.fail(open.replyTo(), new IllegalStateException("the node has stopped"));
    } else if (waiting.get() >= maxWaiting) {
      replies.fail(open.replyTo(), new Busy());
    } else {
      put(question.apply(open.replyTo()));
      if (closed) {
        replies.fail(open.replyTo(), new IllegalStateException("the node has stopped"));
      }
    }
    return open.answer();
  }

  @Override
  public CompletableFuture<Response> call(Function<ReplyTo<Response>, Input> received) {
    return ask(received);
  }

  /** Number of inputs that wait for the loop. */
  public int waiting() {
    return waiting.get();
  }

  /** Whether the core has had only routine inputs for a while, and is not in a step now. */
  public boolean isCoreIdle() {
    return isCoreIdle;
  }

  void setCoreIdle(boolean isIdle) {
    isCoreIdle = isIdle;
  }

  /** The time slices of the loop that reads this mailbox. */
  Turns turns() {
    return turns;
  }

  boolean isEmpty() {
    return mails.isEmpty();
  }

  /** Removes the next input; null if none waits. Only the loop's thread calls it. */
  @Nullable Mail poll() {
    Mail mail = mails.poll();
    if (mail != null) {
      waiting.decrementAndGet();
    }
    return mail;
  }

  void answer(ReplyTo<?> replyTo, Object answer) {
    replies.answer(replyTo, answer);
  }

  /** Refuses all further inputs, and fails every request that waits. */
  void close() {
    closed = true;
    replies.failAll(new IllegalStateException("the node has stopped"));
  }
}
