package dev.sorcha.peer.client;

import dev.sorcha.peer.client.NodeCalls.Judgement;
import dev.sorcha.peer.client.NodeCalls.Unjudged;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a validator's verdicts for the node's oldest unjudged transactions. The node returns a
 * transaction until it has a verdict, which is all that retries and restarts need.
 */
final class RunningValidator extends PollingConsumer {

  private static final Logger LOG = System.getLogger(PeerClient.class.getName());

  private static final int MAX_BATCH = 1_024;
  private static final int MAX_ATTEMPTS = 3;
  private static final long RETRY_PAUSE_MILLIS = 200;

  /** A round ends early, because the node takes a long silence for an absent validator. */
  private static final long MAX_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final NodeCalls calls;
  private final Validator validator;

  /** The failed attempts on the transactions of the current batch, by hash. */
  private final Map<String, Integer> failures = new HashMap<>();

  RunningValidator(
      NodeCalls calls,
      Validator validator,
      java.util.function.Consumer<? super Throwable> onFatalError) {
    super("sorcha-peer-validator", onFatalError);
    this.calls = calls;
    this.validator = validator;
  }

  @Override
  void poll() throws InterruptedException {
    List<Judgement> verdicts = List.of();
    while (!isStopping()) {
      List<Unjudged> batch = exchange(verdicts, MAX_BATCH);
      if (!failures.isEmpty()) {
        failures.keySet().retainAll(batch.stream().map(Unjudged::hash).toList());
      }
      List<Judgement> round = new ArrayList<>();
      boolean mustPause = judge(batch, round);
      verdicts = round;
      if (mustPause) {
        exchange(verdicts, 0);
        verdicts = List.of();
        pause(RETRY_PAUSE_MILLIS);
      }
    }
  }

  /** Adds the verdicts of one round, and returns whether a transaction may come again. */
  private boolean judge(List<Unjudged> batch, List<Judgement> verdicts)
      throws InterruptedException {
    long start = System.nanoTime();
    boolean mayRepeat = false;
    for (Unjudged next : batch) {
      Optional<byte[]> bytes = next.bytes().isPresent() ? next.bytes() : fetch(next.hash());
      if (bytes.isPresent() && !isStopping()) {
        Optional<Judgement> verdict = check(new Candidate(next.hash(), bytes.get(), next.source()));
        verdict.ifPresent(verdicts::add);
        // A node without room for the copy ignores a failure.
        mayRepeat |= verdict.isEmpty() || verdict.get().kind() == Judgement.Kind.FAILED;
      }
      if (System.nanoTime() - start > MAX_ROUND_NANOS) {
        break;
      }
    }
    return mayRepeat;
  }

  private Optional<Judgement> check(Candidate candidate) {
    String hash = candidate.hash();
    try {
      boolean isValid = validator.check(candidate);
      return verdict(hash, isValid ? Judgement.Kind.VALID : Judgement.Kind.INVALID, "");
    } catch (Invalid invalid) {
      return verdict(hash, Judgement.Kind.INVALID, invalid.getMessage());
    } catch (TryLater later) {
      return Optional.empty();
    } catch (Throwable thrown) {
      // Errors count too, because garbage can overflow a parser's stack.
      int attempts = failures.merge(hash, 1, Integer::sum);
      if (attempts == 1) {
        LOG.log(Level.WARNING, "the validator failed on " + hash, thrown);
      }
      return attempts < MAX_ATTEMPTS
          ? Optional.empty()
          : verdict(hash, Judgement.Kind.FAILED, thrown.toString());
    }
  }

  private static Optional<Judgement> verdict(
      String hash, Judgement.Kind kind, @Nullable String reason) {
    return Optional.of(
        new Judgement(hash, kind, reason == null ? "" : NamedSubscriber.shortened(reason)));
  }

  private List<Unjudged> exchange(List<Judgement> verdicts, int limit) throws InterruptedException {
    return retried(() -> calls.exchangeVerdicts(verdicts, limit)).orElse(List.of());
  }

  /** Returns empty if the transaction waits no longer. */
  private Optional<byte[]> fetch(String hash) throws InterruptedException {
    try {
      return retried(() -> calls.findUnjudged(hash));
    } catch (PeerException.NotFound judged) {
      return Optional.empty();
    }
  }

  /** Returns empty at the stop. */
  private <T> Optional<T> retried(Supplier<CompletableFuture<T>> call) throws InterruptedException {
    for (int failed = 0; !isStopping(); failed++) {
      try {
        return resultOf(call.get());
      } catch (PeerException refusal) {
        if (!refusal.isTemporary()) {
          throw refusal;
        }
        if (failed == 0) {
          LOG.log(Level.WARNING, "the validator waits for the node: {0}", refusal.getMessage());
        }
        pause(refusal.attempt().pauseMillis(failed));
      }
    }
    return Optional.empty();
  }
}
