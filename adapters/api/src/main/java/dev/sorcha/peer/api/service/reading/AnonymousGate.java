package dev.sorcha.peer.api.service.reading;

import java.util.Optional;

/** Gives a reader with its own cursor a notice in place of each message that it must not get. */
final class AnonymousGate extends WithholdingFeed {

  private final Gate gate;

  AnonymousGate(Feed rows, Gate gate) {
    super(rows);
    this.gate = gate;
  }

  @Override
  public Optional<OpenedMessage> admit(OpenedMessage message) {
    Optional<Gate.Reason> reason = gate.reasonToWithhold(message, false);
    if (reason.isEmpty()) {
      return Optional.of(message.in(withCarriedGap(message.row())));
    }
    carry(Withheld.of(message, reason.get()).gap());
    return Optional.of(message.asNotice(reason.get()));
  }
}
