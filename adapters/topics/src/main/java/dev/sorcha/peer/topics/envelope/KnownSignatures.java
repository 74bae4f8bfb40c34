package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.LinkedHashSet;

/**
 * The newest envelopes that this process has signed or verified, so that the index need not verify
 * them again. Thread-safe.
 */
public final class KnownSignatures {

  /** An index that is further behind verifies them like any others. */
  private static final int MAX_REMEMBERED = 4_096;

  private final LinkedHashSet<TxId> envelopes = new LinkedHashSet<>();

  /** Notes an envelope whose signature is right. */
  public synchronized void add(Transaction envelope) {
    envelopes.add(envelope.id());
    if (envelopes.size() > MAX_REMEMBERED) {
      envelopes.removeFirst();
    }
  }

  /**
   * Returns whether the signature of exactly these bytes is known to be right, and forgets them.
   */
  public synchronized boolean take(Transaction envelope) {
    return envelopes.remove(envelope.id());
  }

  /** Whether {@link #take} would find the envelope. */
  public synchronized boolean contains(TxId envelope) {
    return envelopes.contains(envelope);
  }
}
