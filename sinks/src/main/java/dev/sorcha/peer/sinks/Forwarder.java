package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Accept;
import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.NamedSubscriber;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.sinks.DestinationException.Kind;
import dev.sorcha.peer.sinks.Settings.ConfigException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the deliveries of a subscriber to a sink, in order, and acknowledges each after it was
 * written. While the sink fails it reads nothing, and tries again after growing pauses.
 *
 * <p>If the destination refuses a batch, its transactions are written singly, so that those before
 * the refused one arrive. The {@link RejectionPolicy} decides whether that one is repeated or
 * rejected.
 */
final class Forwarder {

  private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

  private static final Duration REPORTS = Duration.ofMinutes(1);

  /**
   * @param accepted what the node is not to keep from the sink
   * @param needsKnownName whether a name that the node does not know is a mistake
   */
  record Terms(Set<Accept> accepted, boolean needsKnownName) {}

  private final NamedSubscriber subscriber;
  private final Terms terms;
  private final Sink.Opener opener;
  private final RejectionPolicy policy;
  private final Secrets secrets;
  private final WrittenRuns runs = new WrittenRuns();
  private final Backoff backoff = new Backoff();

  private volatile long acknowledged;
  private CompletableFuture<Void> lastAcknowledgement = CompletableFuture.completedFuture(null);
  private boolean hasReceived;
  private Written written = Written.NONE;
  private Optional<Gap> openGap = Optional.empty();

  /** The last sequence of the newest batch that the destination refused. */
  private long singlyThrough;

  private long count;
  private long reported = System.nanoTime();

  Forwarder(
      NamedSubscriber subscriber,
      Terms terms,
      Sink.Opener opener,
      RejectionPolicy policy,
      Secrets secrets) {
    this.subscriber =
        subscriber
            .accepting(terms.accepted().toArray(Accept[]::new))
            .onGap(gap -> LOG.warn("messages may be missing: {}", Item.json(gap)));
    this.terms = terms;
    this.opener = opener;
    this.policy = policy;
    this.secrets = secrets;
  }

  /**
   * Runs until {@link #stop}. Closing the client then sends the last acknowledgement.
   *
   * @throws PeerException if the node refuses to deliver, or to record a rejection
   * @throws DestinationException if the destination wants no more transactions
   * @throws ConfigException if the name is new, and needs a start
   */
  void run() throws InterruptedException, DestinationException, ConfigException {
    while (!backoff.isStopped()) {
      try (Sink sink = opener.open()) {
        written = sink.written().orElse(written);
        write(sink);
      } catch (InterruptedException | ConfigException end) {
        throw end;
      } catch (PeerException refusal) {
        if (!refusal.isTemporary()) {
          throw refusal;
        }
        pause("the node does not answer", refusal, Duration.ZERO);
      } catch (DestinationException failure) {
        if (failure.kind() == Kind.GONE) {
          throw failure;
        }
        if (!policy.clearsDestination(this::isDue)) {
          pause("the sink failed", failure, failure.retryAfter());
        }
      } catch (Exception failure) {
        pause("the sink failed", failure, Duration.ZERO);
      }
    }
  }

  /** Ends {@link #run} after the transactions that are being written. */
  void stop() {
    backoff.stop();
  }

  /**
   * Returns at the stop, and after a rejection, because a sink that failed must be opened again.
   */
  private void write(Sink sink) throws Exception {
    if (hasReceived) {
      // This fails if the subscriber was removed meanwhile. A new stream would create it again.
      await(subscriber.acknowledge(0));
    } else if (terms.needsKnownName()) {
      requireKnownName();
    }
    try (Inbox inbox = new Inbox()) {
      subscriber.deliveries().subscribe(inbox);
      long position = 0;
      while (!backoff.isStopped()) {
        List<Delivery> next =
            inbox.take(
                position < singlyThrough ? 1 : sink.maxBatchSize(), sink.maxExpiringBatchSize());
        if (!next.isEmpty()) {
          hasReceived = true;
          position = next.getLast().sequence();
          if (next.getFirst().followsMove() || written.isOutdatedBy(next.getFirst())) {
            forgetWritten(next.getFirst().rewoundAt());
          }
          if (next.getFirst().isRetry()) {
            // The destination's marks have no room for a retry beside a full window.
            lastAcknowledgement.exceptionally(_ -> null).get();
          }
          try {
            writeNew(sink, next);
          } catch (InterruptedException end) {
            throw end;
          } catch (Exception failure) {
            if (failure instanceof DestinationException refusal && isLastAttempt(next, refusal)) {
              reject(next.getFirst(), refusal);
              return;
            }
            var _ = subscriber.reportFailure(next.getFirst(), secrets.describe(failure));
            throw failure;
          }
          if (!inbox.hasMoved()) {
            acknowledge(next.getLast(), inbox);
          }
        }
        sink.maintain();
        report();
      }
    }
  }

  private void requireKnownName() throws Exception {
    try {
      await(subscriber.acknowledge(0));
    } catch (PeerException.NoSuchSubscriber unknown) {
      throw new ConfigException(
          "after",
          "missing, and the subscriber '%s' is new (expected: newest, or 0 to send the broker all stored messages, including old commands)"
              .formatted(subscriber.name()));
    }
  }

  /** An operator who rewinds a sink wants the transactions written again. */
  private void forgetWritten(long rewoundAt) {
    written = new Written(List.of(), rewoundAt);
    acknowledged = 0;
    runs.clear();
  }

  private void writeNew(Sink sink, List<Delivery> next) throws Exception {
    for (Delivery each : next) {
      each.gap()
          .map(Item::json)
          .ifPresent(gap ->
              LOG.warn("transactions may be missing before sequence {}: {}", each.sequence(), gap));
      each.message()
          .filter(message -> !message.missing().isEmpty())
          .ifPresent(message -> LOG.warn("{} are missing before {}", message.missing(), message));
    }
    runs.discardUnconfirmed();
    Set<Long> leftOut = skipExpired(sink, next);
    Batch batch =
        Batch.of(
            next,
            written,
            openGap,
            each -> !leftOut.contains(each.sequence()) && runs.add(each, written));
    if (batch.items().isEmpty()) {
      openGap = batch.openGap();
      return;
    }
    // A node that has rebuilt its index also repeats messages that were acknowledged.
    long settled = next.getFirst().message().isPresent() ? 0 : acknowledged;
    Written extended = written.and(batch.deliveries(), settled);
    sink.write(batch.items(), extended);
    runs.confirm();
    written = extended;
    openGap = batch.openGap();
    count += batch.items().size();
    policy.onWritten(batch.deliveries());
    backoff.reset().ifPresent(seconds -> LOG.info("writing again after {} s", seconds));
  }

  /** The search for a later message reads without a name, and so also gets late ones. */
  private boolean isDue(Delivery later) {
    boolean isLate = later.message().filter(it -> it.order() != Message.Order.NEXT).isPresent();
    return (!isLate || terms.accepted().contains(Accept.LATE)) && !wasWritten(later);
  }

  private boolean wasWritten(Delivery delivery) {
    return written.has(delivery) || runs.has(delivery);
  }

  /**
   * Returns the sequences of those that have expired since the node sent them. Telling the node
   * takes time, in which others may expire, so it ends with a pass that finds none.
   */
  private Set<Long> skipExpired(Sink sink, List<Delivery> next) throws Exception {
    Set<Long> expired = new HashSet<>();
    for (int known = -1; known < expired.size() && !terms.accepted().contains(Accept.EXPIRED); ) {
      known = expired.size();
      for (Delivery each : next) {
        if (sink.isTooLate(each) && expired.add(each.sequence()) && !wasWritten(each)) {
          awaitVerdict(subscriber.reportExpired(each), each);
          LOG.warn(
              "skipped {} of {}: expired", Item.name(each), each.message().orElseThrow().topic());
        }
      }
    }
    return expired;
  }

  private static void awaitVerdict(CompletionStage<?> verdict, Delivery delivery) throws Exception {
    try {
      await(verdict);
    } catch (PeerException.NotFound deleted) {
      LOG.warn("the node no longer has {}, so it records no verdict", Item.name(delivery));
    }
  }

  /** Counts a refusal against its transaction. An outage neither counts nor resets the count. */
  private boolean isLastAttempt(List<Delivery> tried, DestinationException failure) {
    if (failure.kind() == Kind.OUTAGE || failure.kind() == Kind.GONE) {
      return false;
    }
    singlyThrough = Math.max(singlyThrough, tried.getLast().sequence());
    return tried.size() == 1 && policy.isLastAttempt(tried.getFirst(), failure.kind());
  }

  /**
   * Waits for the verdict and then for the acknowledgement. So no transaction is skipped without a
   * record, and a rejected one cannot come again after later ones were written.
   */
  private void reject(Delivery delivery, DestinationException refusal) throws Exception {
    String reason = secrets.describe(refusal).replaceAll("\\p{Cc}", " ");
    awaitVerdict(subscriber.reject(delivery, reason), delivery);
    LOG.warn(
        "rejected {} with sequence {} at attempt {}: {}",
        Item.name(delivery),
        delivery.sequence(),
        policy.refusals(),
        reason);
    try {
      await(subscriber.acknowledge(delivery));
    } catch (PeerException.NotSent restarted) {
      // The node sends it again, and the next refusal rejects it again.
      return;
    }
    policy.onRejected(delivery, refusal.kind());
    acknowledged = Math.max(acknowledged, delivery.sequence());
    // The next transaction that is written carries the gap of this one.
    openGap = Batch.of(List.of(delivery), Written.NONE, openGap).items().getFirst().gap();
    backoff.reset();
    backoff.sleep(refusal.retryAfter().toMillis());
  }

  /** The client limits the wait. */
  private static void await(CompletionStage<?> request) throws Exception {
    try {
      request.toCompletableFuture().get();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof Exception cause ? cause : failed;
    }
  }

  private void acknowledge(Delivery delivery, Inbox inbox) {
    long sequence = delivery.sequence();
    lastAcknowledgement =
        subscriber
            .acknowledge(delivery)
            .toCompletableFuture()
            .whenComplete((none, failure) -> {
              Throwable refusal =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (refusal == null) {
                acknowledged = Math.max(acknowledged, sequence);
              } else if (!(refusal instanceof PeerException.NotSent)) {
                inbox.fail(refusal);
              }
            });
  }

  private void pause(String what, Exception failure, Duration atLeast) throws InterruptedException {
    long millis = backoff.onFailure(atLeast);
    LOG.warn("{}, trying again in {} ms: {}", what, millis, secrets.describe(failure));
    backoff.sleep(millis);
  }

  private void report() {
    if (System.nanoTime() - reported < REPORTS.toNanos()) {
      return;
    }
    if (count > 0) {
      LOG.info("wrote {} transactions in {} s", count, secondsSince(reported));
    }
    reported = System.nanoTime();
    count = 0;
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }
}
