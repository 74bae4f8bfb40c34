package dev.sorcha.peer.store.delivery;

/**
 * The place of a subscriber of topics in the log, which outlasts the positions of a topic index.
 *
 * <p>The subscriber has acknowledged every message and gap for it up to the sequence. In its
 * topics, all envelopes up to there were delivered before any later one.
 *
 * @param position the last position of those envelopes
 */
public record Bookmark(long sequence, long position) {}
