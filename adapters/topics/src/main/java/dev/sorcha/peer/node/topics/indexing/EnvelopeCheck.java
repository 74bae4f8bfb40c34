package dev.sorcha.peer.node.topics.indexing;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.store.Delivery;
import dev.sorcha.peer.node.topics.context.TopicContext;
import dev.sorcha.peer.node.topics.envelope.Envelope;
import dev.sorcha.peer.node.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.node.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.node.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.node.topics.order.Origin;
import dev.sorcha.peer.node.topics.order.StreamKey;
import dev.sorcha.peer.node.topics.order.Uptime;
import dev.sorcha.peer.node.topics.order.VerifiedEnvelope;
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

  public EnvelopeCheck(TopicContext context) {
    this.context = context;
  }

  Optional<VerifiedEnvelope> verify(Delivery row, Transaction body, Uptime now) {
    onSeen();
    try {
      Envelope envelope = Envelope.parse(body);
      if (!context.acceptedNetworks().contains(envelope.network())) {
        throw new InvalidEnvelopeException("it belongs to another network");
      }
      TxId identity =
          context.signer().takeSigned(body)
              ? verifier.verifyOwn(envelope)
              : verifier.verify(envelope);
      PeerId key = envelope.key();
      Origin origin = context.origins().apply(key).in(envelope.header().topic());
      EnvelopeHeader header = envelope.header();
      var stream = new StreamKey(origin.id(), header.topic(), origin.isTrusted());
      return Optional.of(
          new VerifiedEnvelope(
              row, identity, stream, key, origin.generation(), header, envelope.count(), now));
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
