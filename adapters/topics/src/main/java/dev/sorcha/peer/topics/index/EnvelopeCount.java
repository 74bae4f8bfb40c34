package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.base.facts.Contents;

/** A number of envelopes, and of the messages in them. */
public record EnvelopeCount(long envelopes, long messages) {
  public static final EnvelopeCount NONE = new EnvelopeCount(0, 0);

  public EnvelopeCount plus(EnvelopeCount other) {
    return new EnvelopeCount(envelopes + other.envelopes, messages + other.messages);
  }

  /** Describes transactions that include these envelopes. Their number may be slightly older. */
  public Contents among(long transactions) {
    return new Contents(messages, Math.max(0, transactions - envelopes));
  }
}
