package dev.sorcha.peer.api.service.subscribers;

import dev.sorcha.peer.api.service.reading.Delivered;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.order.Placement;

/** Looks for the messages that have overtaken a rejected one. */
final class NewerMessages {
  /** Limits the work for one retry. */
  private static final int MAX_PAGES = 256;

  private NewerMessages() {}

  /**
   * Whether a later message of the same origin and topic lies at a position up to {@code through}.
   * It is also true if pruning or the length of the search leaves that open.
   */
  static boolean mayExist(TopicIndex index, Delivered row, long through) throws StoreException {
    IndexEntry entry = row.message().orElseThrow();
    if (entry.placement().kind() != Placement.Kind.NEXT
        || row.sequence() < Math.min(entry.last(), through)) {
      return true;
    }
    if (through <= row.sequence()) {
      return false;
    }
    MessageSelection topic = MessageSelection.parse(entry.listing());
    long end = Math.min(through, index.last());
    long cursor = entry.last();
    for (int pages = 0; cursor < end && pages < MAX_PAGES; pages++) {
      TopicIndex.Page page = index.read(topic, cursor);
      if (page.entries().stream().anyMatch(it -> it.first() <= end && overtakes(it, entry))) {
        return true;
      }
      cursor = page.scannedThrough();
    }
    return cursor < end
        || index.forgottenThrough() > entry.last()
        || index.prunedAfter(topic, entry.last()) > 0;
  }

  /** What a retired key signs out of order must not make its successor's retry late. */
  private static boolean overtakes(IndexEntry later, IndexEntry retried) {
    return later.origin().equals(retried.origin())
        && (!later.keyStatus().isRetired() || later.placement().kind() == Placement.Kind.NEXT);
  }
}
