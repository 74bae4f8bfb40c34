package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tells which envelopes come from the same application on the same node, so that a link may
 * compress them together. It checks their signatures, because any application can submit bytes that
 * look like another's envelope. One thread uses it.
 */
public final class EnvelopePublishers {

  /** In the long run, the checks take a quarter of the time. Further envelopes count as unknown. */
  private static final int BUSY_FRACTION = 4;

  /**
   * The limit for unused time that is saved up. A link encodes a backlog much faster than a slow
   * line carries it, and this is enough for about 8,000 envelopes.
   */
  static final long MAX_SAVED_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A hub sends the same envelopes to many leaves. A guess. */
  private static final int MAX_REMEMBERED = 1_024;

  private final LongSupplier nanos;
  private final EnvelopeVerifier verifier = new EnvelopeVerifier();
  private final LinkedHashMap<TxId, Optional<String>> remembered = new LinkedHashMap<>();
  private long savedNanos = MAX_SAVED_NANOS;
  private long savedAtNanos;

  public EnvelopePublishers(LongSupplier nanos) {
    this.nanos = nanos;
    this.savedAtNanos = nanos.getAsLong();
  }

  /** Returns a name for the origin and the application, or empty if they are not certain. */
  public Optional<String> publisherOf(Transaction transaction) {
    if (remembered.containsKey(transaction.id())) {
      return remembered.getOrDefault(transaction.id(), Optional.empty());
    }
    long now = nanos.getAsLong();
    savedNanos = Math.min(MAX_SAVED_NANOS, savedNanos + (now - savedAtNanos) / BUSY_FRACTION);
    savedAtNanos = now;
    if (savedNanos <= 0) {
      return Optional.empty();
    }
    Optional<String> publisher = check(transaction);
    savedNanos -= nanos.getAsLong() - now;
    remembered.put(transaction.id(), publisher);
    if (remembered.size() > MAX_REMEMBERED) {
      remembered.pollFirstEntry();
    }
    return publisher;
  }

  private Optional<String> check(Transaction transaction) {
    try {
      Envelope envelope = Envelope.parse(transaction);
      List<String> applications =
          envelope.layout().requests().stream()
              .map(EnvelopeLayout.Request::application)
              .distinct()
              .toList();
      if (applications.size() != 1) {
        return Optional.empty();
      }
      var _ = verifier.verify(envelope);
      return Optional.of(envelope.key().hex() + "/" + applications.getFirst());
    } catch (InvalidEnvelopeException plainTransaction) {
      return Optional.empty();
    }
  }
}
