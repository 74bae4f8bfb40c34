package dev.sorcha.peer.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A consumer with two threads: one reads deliveries into an {@link DeliveryQueue}, one runs the
 * handler.
 */
final class RunningConsumer implements Consumer {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  /** The most transactions that the node returns in one page. */
  private static final int MAX_BATCH = 1_024;

  /** How often a consumer that is held up checks whether it has been removed or replaced. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** The same while it has a retry, which an operator may discard. */
  private static final Duration RETRY_CHECK_INTERVAL = Duration.ofMillis(10);

  private static final Duration EXTENSION_TIMEOUT = Duration.ofSeconds(5);

  private static final Executor AFTER_A_PAUSE =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private final NamedSubscriber subscriber;
  private final ResumingSource source;
  private final Acknowledger acknowledger;
  private final DeliveryQueue inbox;
  private final FailurePolicy policy;
  private final DeliveryHandler handler;
  private final Thread handlerThread;
  private final ConsumerEnd end = new ConsumerEnd();

  /** The sequences whose failure is being reported. */
  private final Set<Long> reporting = ConcurrentHashMap.newKeySet();

  private volatile boolean stopping;

  /** The rejections since the last success. Only the handler's thread uses it. */
  private long rejections;

  /** The gap that the listener got ahead of its message. Only the handler's thread uses it. */
  private Optional<Gap> reportedGap = Optional.empty();

  /** Whether close gave up on the handler, whose result then no longer counts. */
  private volatile boolean abandoned;

  /** Gives up on a message that has expired since it was sent, whatever the policy is. */
  static final class Expired extends Exception {
    private static final long serialVersionUID = 1;

    Expired() {
      super("expired", null, false, false);
    }
  }

  RunningConsumer(
      NamedSubscriber subscriber,
      ResumingSource source,
      Acknowledger acknowledger,
      DeliveryQueue inbox,
      FailurePolicy policy,
      DeliveryHandler handler) {
    this.subscriber = subscriber;
    this.source = source;
    this.acknowledger = acknowledger;
    this.inbox = inbox;
    this.policy = policy;
    this.handler = handler;
    this.handlerThread = Retrier.daemon("sorcha-peer-consumer-" + subscriber.name(), this::work);
  }

  /** Starts the threads, and waits for the first attempt to connect. */
  void start() {
    source.onMoved(inbox::dropAll);
    source.onGap(inbox::addGap);
    handlerThread.start();
    Retrier.daemon("sorcha-peer-reader-" + subscriber.name(), this::read).start();
    CompletableFuture.anyOf(source.firstAttempt(), ended()).join();
  }

  CompletableFuture<Void> ended() {
    return end.future();
  }

  private void read() {
    try {
      while (!stopping) {
        if (inbox.awaitRoom(inbox.hasRetry() ? RETRY_CHECK_INTERVAL : CHECK_INTERVAL)) {
          inbox.add(source.next(MAX_BATCH));
        } else if (!stopping) {
          source.requireOpen();
        }
      }
    } catch (Throwable thrown) {
      fail(thrown);
    }
  }

  private void work() {
    try {
      for (var next = inbox.take(); next.isPresent(); next = inbox.take()) {
        if (next.get() instanceof DeliveryQueue.Entry entry) {
          attempt(entry);
        } else if (next.get() instanceof DeliveryQueue.PendingGap pending) {
          reportGap(pending.gap());
        }
      }
    } catch (Throwable thrown) {
      fail(thrown);
    } finally {
      finish(System.nanoTime() + PeerClient.CLOSE_TIMEOUT.toNanos());
      end.complete(subscriber::reportFatal);
    }
  }

  private void reportGap(Gap gap) {
    LOG.log(Level.WARNING, "{0} may have missed deliveries: {1}", subscriber.name(), gap);
    try {
      subscriber.reportGap(gap);
      reportedGap = Optional.of(gap);
      source.confirm(gap);
    } catch (RuntimeException thrown) {
      LOG.log(
          Level.WARNING,
          "the gap listener failed, and is called again before the next message",
          thrown);
    }
  }

  /** Returns false if the node has taken the delivery back. */
  private boolean extend(DeliveryQueue.Entry entry) {
    // A node that is away must not keep the handler from working.
    return subscriber
        .extend(entry.delivery.sequence())
        .exceptionally(refusal -> true)
        .completeOnTimeout(true, EXTENSION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void attempt(DeliveryQueue.Entry entry) {
    if (inbox.needsMoreTime(entry) && !extend(entry)) {
      inbox.release(entry);
      return;
    }
    Delivery delivery = entry.delivery;
    if (entry.failures.all == 0 && delivery.gap().isPresent()) {
      LOG.log(
          Level.WARNING,
          "{0} may have missed transactions: {1}",
          subscriber.name(),
          delivery.gap().get());
    }
    Optional<Exception> thrown = handle(delivery);
    if (abandoned || entry.isDropped()) {
      return;
    }
    if (thrown.isEmpty() || givesUp(entry, thrown.get())) {
      rejections = thrown.isEmpty() ? 0 : rejections + (thrown.get() instanceof Expired ? 0 : 1);
      inbox.remove(entry);
      acknowledge(delivery.sequence(), delivery.rewoundAt());
      if (thrown.isPresent()) {
        acknowledger.sendDeferred();
      }
    } else {
      // An operator who reacts to the failure needs the current cursor.
      acknowledger.sendDeferred();
      report(entry, thrown.get());
      retry(entry, policy.delay(entry.failures.all));
    }
  }

  /**
   * Tells the node's operators about a failure. The response also reveals a skip of which this
   * consumer has not heard. A report that fails is not repeated.
   */
  private void report(DeliveryQueue.Entry entry, Exception thrown) {
    if (stopping || !reporting.add(entry.delivery.sequence())) {
      return;
    }
    var _ =
        subscriber
            .report(entry.delivery.sequence(), reasonOf(thrown))
            .whenComplete((isPending, refusal) -> {
              reporting.remove(entry.delivery.sequence());
              if (Boolean.FALSE.equals(isPending)) {
                onSkipped(entry);
              }
            });
  }

  /** The node has ended an exclusive stream, and the next one repeats the later deliveries. */
  private void onSkipped(DeliveryQueue.Entry entry) {
    if (subscriber.isShared()) {
      inbox.drop(entry);
    } else {
      inbox.dropAllIfHeldBy(entry, source::reconnectSoon);
    }
  }

  private static String reasonOf(Exception thrown) {
    String message = thrown.getMessage();
    return message == null || message.isBlank() ? thrown.toString() : message;
  }

  /** A shared delivery waits on the node if that is possible, so that it takes no prefetch slot. */
  private void retry(DeliveryQueue.Entry entry, Duration delay) {
    if (!subscriber.isShared()) {
      inbox.retryAfter(entry, delay);
      return;
    }
    inbox.release(entry);
    var _ =
        subscriber
            .release(entry.delivery.sequence(), delay)
            .whenComplete((response, refusal) -> {
              if (refusal != null) {
                inbox.retryAfter(entry, delay);
              }
            });
  }

  private Optional<Exception> handle(Delivery delivery) {
    try {
      if (delivery.message().isEmpty() || !delivery.gap().equals(reportedGap)) {
        delivery.gap().ifPresent(subscriber::reportGap);
      }
      handler.handle(delivery);
      return Optional.empty();
    } catch (Exception thrown) {
      return Optional.of(thrown);
    } finally {
      // A handler that restores its interrupt status must not end the consumer.
      Thread.interrupted();
    }
  }

  /** Counts a failure, and returns whether the delivery has been rejected. */
  private boolean givesUp(DeliveryQueue.Entry entry, Exception thrown) {
    DeliveryQueue.Failures failures = entry.failures;
    failures.all++;
    if (thrown instanceof Expired) {
      return reject(entry.delivery, thrown);
    }
    String what = subscriber.name() + " failed to handle " + entry.delivery;
    LOG.log(Level.WARNING, what + ", attempt " + failures.all, thrown);
    // While an application shuts down, its failures say nothing about the transaction.
    if (stopping || !policy.counts(thrown) || !policy.rejects(++failures.counted)) {
      return false;
    }
    if (policy.allowsRejectionAfter(rejections)) {
      return reject(entry.delivery, thrown);
    }
    if (!policy.rejects(failures.counted - 1)) {
      LOG.log(
          Level.ERROR,
          "{0} has rejected {1} transactions in a row, so its destination may be broken; {2} is"
              + " retried instead. If they are really invalid, raise maxConsecutiveRejections",
          subscriber.name(),
          rejections,
          entry.delivery);
    }
    return false;
  }

  private boolean reject(Delivery delivery, Exception thrown) {
    try {
      (thrown instanceof Expired
              ? subscriber.reportExpired(delivery)
              : subscriber.reject(delivery, reasonOf(thrown)))
          .toCompletableFuture()
          .join();
    } catch (CompletionException refused) {
      PeerException refusal = Api.refusal(refused);
      if (refusal.isTemporary()) {
        return false;
      }
      // A transaction that the node has deleted cannot carry a verdict.
      if (!(refusal instanceof PeerException.NotFound)) {
        throw refusal;
      }
    }
    LOG.log(
        Level.WARNING,
        thrown instanceof Expired ? "{0} passed the expired {1}" : "{0} rejected {1}",
        subscriber.name(),
        delivery);
    return true;
  }

  private void acknowledge(long sequence, long rewoundAt) {
    var _ =
        acknowledger
            .acknowledge(
                sequence,
                OptionalLong.of(rewoundAt),
                subscriber.maxDeferredAcknowledgements(acknowledger.lastCount()))
            .whenComplete((none, thrown) -> {
              // After NotSent, the node sends the delivery again.
              if (thrown instanceof PeerException refusal
                  && !(refusal instanceof PeerException.NotSent)) {
                if (!refusal.isTemporary()) {
                  fail(refusal);
                } else if (!stopping) {
                  AFTER_A_PAUSE.execute(() -> acknowledge(sequence, rewoundAt));
                }
              }
            });
  }

  private void fail(Throwable reason) {
    if (!abandoned && end.fail(reason)) {
      LOG.log(Level.ERROR, "the consumer of " + subscriber.name() + " has ended", reason);
    }
    stop();
  }

  /** Lets the handler start no further delivery. */
  void stop() {
    stopping = true;
    inbox.close();
  }

  /** Closes the stream last, because the node gives its open deliveries to other workers. */
  private void finish(long deadlineNanos) {
    try (source) {
      acknowledger.flush(deadlineNanos);
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void await() {
    end.await();
  }

  @Override
  public void close() {
    close(System.nanoTime() + PeerClient.CLOSE_TIMEOUT.toNanos());
  }

  void close(long deadlineNanos) {
    stop();
    if (Thread.currentThread().equals(handlerThread)) {
      return;
    }
    // An interrupt is the usual way out of await, and must not cost the last acknowledgement.
    boolean interrupted = Thread.interrupted();
    try {
      if (!Retrier.await(ended(), deadlineNanos)) {
        abandon();
      }
    } catch (InterruptedException interruption) {
      interrupted = true;
      abandon();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void abandon() {
    abandoned = true;
    handlerThread.interrupt();
    source.close();
    ended().complete(null);
  }
}
