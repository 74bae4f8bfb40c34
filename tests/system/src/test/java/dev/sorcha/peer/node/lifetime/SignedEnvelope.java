package dev.sorcha.peer.node.lifetime;

import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.order.NumberRange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An envelope that a node has signed, with its messages and its place in its stream. */
final class SignedEnvelope {
  final Tracked tracked;
  final EnvelopeHeader header;
  final List<Messaging.Sent> messages;
  final Messaging.Series series;
  final long signedAt;

  /** The envelope whose last message this one names as the one before its first. */
  final Optional<SignedEnvelope> predecessor;

  /**
   * @param earlier all envelopes so far, the newest first
   */
  SignedEnvelope(
      Tracked tracked,
      EnvelopeHeader header,
      List<Messaging.Sent> messages,
      long signedAt,
      Stream<SignedEnvelope> earlier) {
    this.tracked = tracked;
    this.header = header;
    this.messages = messages;
    this.series = messages.getFirst().series;
    this.signedAt = signedAt;
    boolean beginsEpoch = header.firstNumber() == 1;
    long epoch = beginsEpoch ? header.followsEpoch() : header.epoch();
    long number = beginsEpoch ? header.followsNumber() : header.firstNumber() - 1;
    this.predecessor =
        earlier
            .filter(it -> it.sharesStreamWith(this) && !it.tracked.isRefused)
            .filter(it -> it.header.epoch() == epoch && it.lastNumber() == number)
            .findFirst();
  }

  Node origin() {
    return series.origin();
  }

  long lastNumber() {
    return header.firstNumber() + messages.size() - 1;
  }

  boolean sharesStreamWith(SignedEnvelope other) {
    return series.topic().equals(other.series.topic())
        && origin().firstId().equals(other.origin().firstId());
  }

  /** Whether it was signed before another envelope of its stream, on whichever branch. */
  boolean precedes(SignedEnvelope other) {
    return tracked.number < other.tracked.number && sharesStreamWith(other);
  }

  /** The earlier envelopes of its branch, the newest first. */
  Stream<SignedEnvelope> ancestors() {
    return Stream.iterate(predecessor, Optional::isPresent, it -> it.orElseThrow().predecessor)
        .map(Optional::orElseThrow);
  }

  boolean follows(SignedEnvelope other) {
    return ancestors().anyMatch(other::equals);
  }

  boolean isWithin(NumberRange range) {
    return header.epoch() == range.epoch()
        && range.first() <= header.firstNumber()
        && lastNumber() <= range.last();
  }

  @Override
  public String toString() {
    return tracked + " with " + messages.getFirst();
  }
}
