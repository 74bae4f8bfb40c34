package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.indexing.EnvelopeScanner.Candidate;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.Uptime;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the transactions that begin like envelopes, and counts those that are none. */
public final class EnvelopeCheck {
  private static final Logger log = LoggerFactory.getLogger(EnvelopeCheck.class);

  private final TopicContext context;
  private final EnvelopeVerifier verifier = new EnvelopeVerifier();
  private final AtomicLong invalid = new AtomicLong();
  private long countedThrough;
  private volatile boolean hasSeenAny;

  /** The checks for the page that is being indexed and for the next one, the oldest first. */
  private final LinkedHashMap<TxId, FutureTask<Result>> ahead = new LinkedHashMap<>();

  private sealed interface Result {}

  /** What a right signature proves, whoever its key belongs to. */
  private record Signed(TxId identity, PeerId key, EnvelopeHeader header, int count)
      implements Result {}

  private record Invalid(InvalidEnvelopeException reason) implements Result {}

  public EnvelopeCheck(TopicContext context) {
    this.context = context;
  }

  /**
   * Checks the signatures of a page for later calls of {@link #verify}. They are most of the work
   * for small envelopes, so other threads check the following page while this one is indexed.
   */
  void verifyAhead(List<Candidate> page, List<Candidate> following) {
    // Other threads work from the front, and have often not finished.
    page.stream().map(this::checkOf).toList().reversed().forEach(FutureTask::run);
    following.stream().map(this::checkOf).forEach(ForkJoinPool.commonPool()::execute);
  }

  private FutureTask<Result> checkOf(Candidate candidate) {
    FutureTask<Result> check =
        ahead.computeIfAbsent(
            candidate.row().id(), _ -> new FutureTask<>(() -> checkSignature(candidate.body())));
    if (ahead.size() > 2 * EnvelopeScanner.PAGE_ROWS) {
      ahead.pollFirstEntry();
    }
    return check;
  }

  /** Repeats a check that another thread has not finished, so that the index waits for nobody. */
  private Result resultOf(TxId id, Transaction body) {
    FutureTask<Result> check = ahead.remove(id);
    return check != null && check.state() == Future.State.SUCCESS
        ? check.resultNow()
        : checkSignature(body);
  }

  Optional<VerifiedEnvelope> verify(Delivery row, Transaction body, Uptime now) {
    return switch (resultOf(row.id(), body)) {
      case Signed it -> {
        Origin origin = context.origins().apply(it.key()).in(it.header().topic());
        var strand = new StrandKey(origin.id(), it.header().topic(), origin.isTrusted());
        yield Optional.of(
            new VerifiedEnvelope(
                row,
                it.identity(),
                strand,
                it.key(),
                origin.generation(),
                it.header(),
                it.count(),
                now));
      }
      case Invalid(var reason) -> {
        if (row.sequence() > countedThrough) {
          countedThrough = row.sequence();
          invalid.incrementAndGet();
          log.debug("transaction {} is no message: {}", row.id(), reason.getMessage());
        }
        yield Optional.empty();
      }
    };
  }

  /** Any thread may call it. */
  private Result checkSignature(Transaction body) {
    onSeen();
    try {
      Envelope envelope = Envelope.parse(body);
      if (!context.acceptedNetworks().contains(envelope.network())) {
        throw new InvalidEnvelopeException("it belongs to another network");
      }
      TxId identity =
          context.signer().knownSignatures().take(body)
              ? verifier.verifyKnown(envelope)
              : verifier.verify(envelope);
      return new Signed(identity, envelope.key(), envelope.header(), envelope.count());
    } catch (InvalidEnvelopeException reason) {
      return new Invalid(reason);
    }
  }

  void onSeen() {
    hasSeenAny = true;
  }

  /** Whether the log is known to have had a transaction that begins like an envelope. */
  public boolean hasSeenAny() {
    return hasSeenAny;
  }

  long invalid() {
    return invalid.get();
  }
}
