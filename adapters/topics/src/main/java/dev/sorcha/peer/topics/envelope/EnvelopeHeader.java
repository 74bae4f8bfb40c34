package dev.sorcha.peer.topics.envelope;

import dev.sorcha.peer.core.model.TopicPatterns;

/**
 * The place of an envelope among the messages of its origin. {@code envelope.proto} describes the
 * components.
 */
public record EnvelopeHeader(
    String topic,
    long epoch,
    long firstNumber,
    long followsEpoch,
    long followsNumber,
    long time,
    long previousTime,
    int clockSetbacks) {

  /** Numbers stay exact in JSON, and adding a count cannot overflow. */
  public static final long MAX_NUMBER = 1L << 52;

  public EnvelopeHeader {
    TopicPatterns.requireTopic(topic);
    if (firstNumber < 1
        || firstNumber > MAX_NUMBER
        || followsNumber < 0
        || followsNumber > MAX_NUMBER
        || (followsNumber > 0 && followsEpoch == epoch)) {
      throw new IllegalArgumentException("its numbers are out of range");
    }
  }

  /** A header from a clock that has never been set back. */
  public EnvelopeHeader(
      String topic,
      long epoch,
      long firstNumber,
      long followsEpoch,
      long followsNumber,
      long time,
      long previousTime) {
    this(topic, epoch, firstNumber, followsEpoch, followsNumber, time, previousTime, 0);
  }

  /** Whether an earlier epoch has messages that must be delivered first. */
  public boolean followsEarlierEpoch() {
    return followsNumber > 0;
  }
}
