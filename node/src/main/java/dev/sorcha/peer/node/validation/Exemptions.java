package dev.sorcha.peer.node.validation;

import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeVerifier;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import java.util.Set;

/**
 * Finds the transactions that need no verdict: those that the log remembers, and verified
 * envelopes, because rejecting one would leave a hole in its topic.
 */
final class Exemptions {

  private final TransactionStore store;
  private final Set<String> networks;
  private final KnownSignatures known;
  private final EnvelopeVerifier verifier = new EnvelopeVerifier();

  /**
   * @param networks the names that an envelope may have
   * @param known gets the verified envelopes, so that the index need not verify them again
   */
  Exemptions(TransactionStore store, Set<String> networks, KnownSignatures known) {
    this.store = store;
    this.networks = Set.copyOf(networks);
    this.known = known;
  }

  /** Whether this process has signed or verified it. Does not block. */
  boolean isKnownEnvelope(Candidate candidate) {
    return known.contains(candidate.id());
  }

  /** Whether only {@link #isExempt} can tell that it is no envelope. Does not block. */
  static boolean mayBeEnvelope(Candidate candidate) {
    return candidate.body().isEmpty() || Envelope.hasPrefix(candidate.body().get().bytes());
  }

  /** Reads the disk, and checks a signature. One thread at a time may call it. */
  boolean isExempt(Candidate candidate, boolean mayBeInLog) throws StoreException {
    return (mayBeInLog && store.isKnown(candidate.id())) || isEnvelope(candidate);
  }

  private boolean isEnvelope(Candidate candidate) throws StoreException {
    if (!Envelope.hasPrefix(candidate.read(store.staging(), Chunk.SIZE))) {
      return false;
    }
    Transaction body =
        candidate.body().isPresent()
            ? candidate.body().get()
            : Transaction.owning(candidate.read(store.staging(), candidate.sizeBytes()));
    try {
      Envelope envelope = Envelope.parse(body);
      if (!networks.contains(envelope.network())) {
        return false;
      }
      verifier.verify(envelope);
      known.add(body);
      return true;
    } catch (InvalidEnvelopeException plain) {
      return false;
    }
  }
}
