package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.core.model.PeerId;

/**
 * What this node keeps of one origin in one topic.
 *
 * @param listing see {@link MessageSelection#listing}
 * @param bytes the size of the envelopes
 * @param lastAt when the newest one reached this node, in Unix milliseconds
 */
public record TopicSummary(String listing, PeerId origin, long messages, long bytes, long lastAt) {

  static TopicSummary of(Row row) {
    return new TopicSummary(
        row.text(0), new PeerId(row.text(1)), row.number(2), row.number(3), row.number(4));
  }
}
