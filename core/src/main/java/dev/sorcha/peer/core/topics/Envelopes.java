package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Verifies envelopes for the core, which knows neither their format nor signatures. It does no I/O.
 */
public interface Envelopes {

  /** For a node without topics, which therefore takes nothing from leaves. */
  Envelopes NONE = _ -> Optional.empty();

  /**
   * The key and the topic that an envelope names.
   *
   * @param isSigned verifies the signature, at a cost that depends on the key
   */
  record Parsed(PeerId key, String topic, BooleanSupplier isSigned) {}

  /** Returns empty unless the transaction is a well-formed envelope of this network. */
  Optional<Parsed> parse(Transaction transaction);
}
