package dev.sorcha.peer.topics.indexing;

import dev.sorcha.peer.core.health.OriginFacts;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.LogPages;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.OriginTotals;
import dev.sorcha.peer.topics.order.Origin;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Finds the origins that health findings name. It runs once a tick on the indexer's thread. */
record OriginSurvey(TopicContext context, IndexTables tables, IndexLimits limits) {
  /** A guess that keeps a tick short. A million entries take about eight minutes after a start. */
  private static final int ENTRIES_PER_TICK = 2_048;

  OriginFacts take() throws StoreException {
    OriginTotals totals = tables.entries().totals();
    totals.countEarlier(ENTRIES_PER_TICK);
    Map<PeerId, OriginTotals.Total> all = totals.byOrigin();
    return new OriginFacts(retention(all), strands());
  }

  private Optional<OriginFacts.Share> retention(Map<PeerId, OriginTotals.Total> all) {
    return OriginTotals.leadersOf(all).stream()
        .map(it ->
            share(
                it.getKey(),
                context
                    .store()
                    .retentionShare(
                        new LogPages.Tail(it.getValue().envelopes(), it.getValue().bytes()))))
        .max(Comparator.comparingDouble(OriginFacts.Share::share));
  }

  /** A table that is at most half full causes no finding, and is not worth a query. */
  private Optional<OriginFacts.Share> strands() throws StoreException {
    return tables.strands().size() <= limits.maxStrands() / 2
        ? Optional.empty()
        : tables
            .strands()
            .heaviestOrigin()
            .map(it -> share(it.getKey(), (double) it.getValue() / limits.maxStrands()));
  }

  private OriginFacts.Share share(PeerId id, double share) {
    Origin origin = context.origins().apply(id);
    return new OriginFacts.Share(
        origin.label(), origin.leaf().isPresent() && !id.equals(context.ownId()), share);
  }
}
