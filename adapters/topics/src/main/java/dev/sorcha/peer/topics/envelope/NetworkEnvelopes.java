package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.topics.Envelopes;
import java.util.Optional;

/** Verifies the envelopes of one network for the core. One thread uses it. */
public final class NetworkEnvelopes implements Envelopes {

  private final String network;
  private final EnvelopeVerifier verifier = new EnvelopeVerifier();

  private final KnownSignatures known;

  /**
   * @param known gets the envelopes that pass
   */
  public NetworkEnvelopes(String network, KnownSignatures known) {
    this.known = known;
    this.network = network;
  }

  @Override
  public Optional<Parsed> parse(Transaction transaction) {
    try {
      return Optional.of(Envelope.parse(transaction))
          .filter(it -> it.network().equals(network))
          .map(it -> new Parsed(it.key(), it.header().topic(), () -> isSigned(it, transaction)));
    } catch (InvalidEnvelopeException invalid) {
      return Optional.empty();
    }
  }

  private boolean isSigned(Envelope envelope, Transaction transaction) {
    try {
      verifier.verify(envelope);
      known.add(transaction);
      return true;
    } catch (InvalidEnvelopeException invalid) {
      return false;
    }
  }
}
