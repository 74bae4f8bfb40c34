package dev.sorcha.peer.base.facts;

/**
 * The latest verdict of a subscriber on a transaction.
 *
 * @param reason reason of a rejection, or empty
 * @param at time of the verdict, in Unix milliseconds
 */
public record SubscriberVerdict(String subscriber, boolean accepted, String reason, long at) {}
