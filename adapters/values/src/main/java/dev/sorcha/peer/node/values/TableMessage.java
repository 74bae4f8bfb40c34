package dev.sorcha.peer.node.values;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.node.topics.envelope.MessageMarks;
import dev.sorcha.peer.node.topics.envelope.Payload;

/**
 * A snapshot or a change from an origin that may publish in its topic.
 *
 * @param generation the rank of the signing key among those of the origin
 * @param isRetired whether that key was retired when the message arrived
 * @param time the signed time, in Unix milliseconds
 */
public record TableMessage(
    TableId table,
    PeerId signer,
    int generation,
    boolean isRetired,
    MessageMarks marks,
    long time,
    Payload payload) {

  boolean isSnapshot() {
    return marks.tableBase() == 0;
  }

  long version() {
    return marks.tableVersion();
  }
}
