package dev.sorcha.peer.node;

import dev.sorcha.peer.base.loop.InputObserver;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopePublishers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Tells the links which bodies may share a compressor. The node knows who has published an
 * envelope, and a plain transaction that it has recently accepted itself. Only the loop's thread
 * uses it.
 */
final class BodyPublishers implements InputObserver {

  /** A larger body gains little from its neighbours. */
  private static final int MAX_BYTES = 4 << 10;

  /** The normal window of the outbox, which takes about a megabyte here. */
  private static final int MAX_SUBMISSIONS = 10_000;

  private final EnvelopePublishers envelopes = new EnvelopePublishers(System::nanoTime);
  private final LinkedHashMap<TxId, OutboxAccount> submissions = new LinkedHashMap<>();

  @Override
  public void stepped(Input input, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Save(Change.Accept(var body, _, var account))
          && account.isNamed()
          && body.size() <= MAX_BYTES) {
        submissions.put(body.id(), account);
        if (submissions.size() > MAX_SUBMISSIONS) {
          submissions.pollFirstEntry();
        }
      }
    }
  }

  /** Returns a name for the origin and the application of a body, if they are certain. */
  Optional<String> publisherOf(Transaction body) {
    if (body.size() > MAX_BYTES) {
      return Optional.empty();
    }
    return Envelope.hasPrefix(body.bytes())
        ? envelopes.publisherOf(body)
        : Optional.ofNullable(submissions.get(body.id())).map(it -> "local/" + it.number());
  }
}
