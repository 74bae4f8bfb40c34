package dev.sorcha.peer.values;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.IndexEntry;

/** Opens the envelopes that the topic index names. */
public interface MessageSource {

  /** Takes a message. Its payload can be read only during the call. */
  interface Handler {
    void handle(TableMessage message) throws StoreException;
  }

  /**
   * Passes on the snapshots and changes of an envelope; none if it is pruned or damaged. A read
   * that has failed throws, because it is no evidence of a loss.
   */
  void forEach(IndexEntry entry, Handler handler) throws StoreException;
}
