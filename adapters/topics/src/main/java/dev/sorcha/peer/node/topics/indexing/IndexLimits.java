package dev.sorcha.peer.node.topics.indexing;

import dev.sorcha.peer.node.topics.index.EnvelopeCopies;
import dev.sorcha.peer.node.topics.index.StreamTable;

/** The limits of the index that tests make small. */
public record IndexLimits(int maxStreams, long maxCopiedBytes) {
  public static final IndexLimits DEFAULT =
      new IndexLimits(StreamTable.MAX_STREAMS, EnvelopeCopies.MAX_BYTES);
}
