package dev.sorcha.peer.base.facts;

/**
 * What some transactions consist of, as applications see it.
 *
 * @param messages the messages in their envelopes
 * @param transactions the others: plain transactions, and envelopes that are not in the topic index
 */
public record Contents(long messages, long transactions) {
  public static final Contents NONE = new Contents(0, 0);
}
