package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.base.facts.Gap;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.StrandTable;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.StrandKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the envelopes of a key again, as its member's, once its admission has arrived. */
final class StrangerAdoption {
  private static final int STRANGERS_PER_TICK = 64;

  private final TopicContext context;
  private final IndexTables tables;
  private final EnvelopeScanner scanner;
  private final GapNotices notices;

  /** The rights with which the strangers' strands of each leaf were last compared. */
  private final Map<PeerId, LeafRights> comparedRights = new HashMap<>();

  private String lastStranger = "";

  StrangerAdoption(IndexRun.Shared shared, IndexTables tables, GapNotices notices) {
    this.context = shared.context();
    this.scanner = shared.scanner();
    this.tables = tables;
    this.notices = notices;
  }

  void onTick() throws StoreException {
    var strangers = tables.strands().strangersAfter(lastStranger, STRANGERS_PER_TICK);
    lastStranger = strangers.size() < STRANGERS_PER_TICK ? "" : strangers.getLast().key().hex();
    for (StrandTable.Stranger stranger : strangers) {
      if (forgetAdmitted(stranger.key())) {
        scanner.rewind(stranger.firstSequence() - 1);
        notices.onAdopting();
        if (stranger.firstSequence() < context.store().firstSequence()) {
          notices.add(Gap.Cause.PRUNED);
        }
      }
    }
  }

  /** Forgets a stranger's strands in the topics that are now its own. Returns whether any are. */
  private boolean forgetAdmitted(PeerId key) throws StoreException {
    Origin origin = context.origins().apply(key);
    if (!origin.isTrusted()) {
      return false;
    }
    if (origin.leaf().isPresent()) {
      LeafRights rights = origin.leaf().get();
      if (rights.equals(comparedRights.put(key, rights))) {
        return false;
      }
      List<StrandKey> all = tables.strands().ofStranger(key);
      List<StrandKey> granted =
          all.stream().filter(it -> rights.mayHavePublished(it.topic())).toList();
      if (granted.size() < all.size()) {
        for (StrandKey strand : granted) {
          tables.waiting().forget(strand);
          tables.strands().forget(strand);
        }
        return !granted.isEmpty();
      }
    }
    tables.waiting().forgetStranger(key);
    tables.strands().forgetStranger(key);
    return true;
  }
}
