package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.topics.index.EnvelopeCopies;
import dev.sorcha.peer.topics.index.StrandTable;

/** The limits of the index that tests make small. */
public record IndexLimits(int maxStrands, long maxCopiedBytes) {
  public static final IndexLimits DEFAULT =
      new IndexLimits(StrandTable.MAX_STRANDS, EnvelopeCopies.MAX_BYTES);
}
