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
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.Uptime;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.util.LinkedHashMap;
import java.util.Optional;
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

  /** The results for the page that is being indexed, the oldest first. */
  private final LinkedHashMap<TxId, Optional<Signed>> ahead = new LinkedHashMap<>();

  /** What a right signature proves, whoever its key belongs to. */
  private record Signed(TxId identity, PeerId key, EnvelopeHeader header, int count) {}

  public EnvelopeCheck(TopicContext context) {
    this.context = context;
  }

  /** Checks the signature for a later call of {@link #verify}. */
  void verifyAhead(Delivery row, Transaction body) {
    if (!ahead.containsKey(row.id())) {
      ahead.put(row.id(), checkSignature(row, body));
      if (ahead.size() > EnvelopeScanner.PAGE_ROWS) {
        ahead.pollFirstEntry();
      }
    }
  }

  Optional<VerifiedEnvelope> verify(Delivery row, Transaction body, Uptime now) {
    Optional<Signed> signed =
        ahead.containsKey(row.id()) ? ahead.remove(row.id()) : checkSignature(row, body);
    return signed.map(it -> {
      Origin origin = context.origins().apply(it.key()).in(it.header().topic());
      var strand = new StrandKey(origin.id(), it.header().topic(), origin.isTrusted());
      return new VerifiedEnvelope(
          row, it.identity(), strand, it.key(), origin.generation(), it.header(), it.count(), now);
    });
  }

  private Optional<Signed> checkSignature(Delivery row, Transaction body) {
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
      return Optional.of(new Signed(identity, envelope.key(), envelope.header(), envelope.count()));
    } catch (InvalidEnvelopeException reason) {
      if (row.sequence() > countedThrough) {
        countedThrough = row.sequence();
        invalid.incrementAndGet();
        log.debug("transaction {} is no message: {}", row.id(), reason.getMessage());
      }
      return Optional.empty();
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
