package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides whether a hub takes what a leaf offers: the leaf's own envelopes in the topics that it
 * may publish, and those that the hub has requested back in the topics that it receives.
 */
public final class LeafIntake {

  /** Why a body is declined, with the offence if no honest leaf would have sent it. */
  public record Refusal(DeclineReason reason, Optional<Offence> offence) {}

  /** A member with all keys that it has had, and its rights if it is a leaf. */
  public record Origin(List<PeerId> keys, Optional<LeafRights> leaf) {}

  private final Envelopes envelopes;
  private final Function<PeerId, List<PeerId>> keys;
  private final int maxBytes;

  /**
   * @param keys gives all keys that a leaf has had, whose envelopes may still be in the outbox
   */
  public LeafIntake(
      Envelopes envelopes, Function<PeerId, List<PeerId>> keys, int maxTransactionBytes) {
    this.envelopes = envelopes;
    this.keys = keys;
    this.maxBytes = maxBytes(maxTransactionBytes);
  }

  /** A larger body would be stored in chunks before it could be verified. */
  public static int maxBytes(int maxTransactionBytes) {
    return Math.min(Frame.MAX_WHOLE, maxTransactionBytes);
  }

  public boolean isTooLarge(long sizeBytes) {
    return sizeBytes > maxBytes;
  }

  /**
   * Returns why the hub declines a body; empty if it takes it. The signature is checked last, so
   * that a leaf cannot choose a costly key.
   */
  public Optional<Refusal> refusalOf(
      PeerId leaf, LeafRights rights, TxId claimed, Transaction body) {
    return refusalOf(leaf, rights, Optional.empty(), claimed, body);
  }

  /**
   * The same for a body that may be another member's.
   *
   * @param requested the member among whose strands the hub has requested this body
   */
  public Optional<Refusal> refusalOf(
      PeerId leaf, LeafRights rights, Optional<Origin> requested, TxId claimed, Transaction body) {
    if (!body.id().equals(claimed)) {
      return offence(Offence.WRONG_BYTES);
    }
    if (isTooLarge(body.size())) {
      return declined(DeclineReason.TOO_LARGE);
    }
    Envelopes.Parsed envelope = envelopes.parse(body).orElse(null);
    if (envelope == null) {
      return declined(DeclineReason.NOT_OWN_ENVELOPE);
    }
    boolean isOwn = envelope.key().equals(leaf) || keys.apply(leaf).contains(envelope.key());
    if (!isOwn && requested.filter(it -> it.keys().contains(envelope.key())).isEmpty()) {
      return declined(DeclineReason.NOT_OWN_ENVELOPE);
    }
    Optional<LeafRights> ofSigner = isOwn ? Optional.of(rights) : requested.flatMap(Origin::leaf);
    if (ofSigner.filter(it -> !it.mayPublish(envelope.topic())).isPresent()
        || !(isOwn || rights.mayReceive(envelope.topic()))) {
      return declined(DeclineReason.TOPIC_NOT_GRANTED);
    }
    return envelope.isSigned().getAsBoolean() ? Optional.empty() : offence(Offence.MALFORMED);
  }

  private static Optional<Refusal> declined(DeclineReason reason) {
    return Optional.of(new Refusal(reason, Optional.empty()));
  }

  private static Optional<Refusal> offence(Offence offence) {
    return Optional.of(new Refusal(DeclineReason.NOT_OWN_ENVELOPE, Optional.of(offence)));
  }
}
